package io.raftmq.store.transport;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.zip.CRC32;

/**
 * Compares the JRaft classes on the class path with those RaftMQ was built for. Call order, error texts and method names cannot be
 * probed cheaply, but they hold if the code is the same. Each class is looked up by name, so this also works in a merged jar and
 * finds a single class that shadows JRaft's.
 */
final class JraftClasses {
    static final String VERSION = "1.4.1";
    static final String PACKAGE = "com/alipay/sofa/jraft/";
    /** One line per class: its checksum, a space, and its path below {@link #PACKAGE}. */
    static final String LIST = "jraft-classes.txt";

    private JraftClasses() {}

    /** @throws IllegalStateException naming the first class that is missing or different */
    static void verify() throws IOException {
        ClassLoader loader = JraftClasses.class.getClassLoader();
        for (String line : expected().lines().toList()) {
            int space = line.indexOf(' ');
            String name = PACKAGE + line.substring(space + 1);
            try (InputStream in = loader.getResourceAsStream(name)) {
                if (in == null) {
                    throw new IllegalStateException(name + " is not on the class path");
                }
                if (!checksum(in.readAllBytes()).equals(line.substring(0, space))) {
                    throw new IllegalStateException(
                            loader.getResource(name) + " differs from that of JRaft " + VERSION);
                }
            }
        }
    }

    static String expected() throws IOException {
        try (InputStream in = JraftClasses.class.getResourceAsStream(LIST)) {
            if (in == null) {
                throw new IllegalStateException("raft-store's resource " + LIST + " is missing");
            }
            return new String(in.readAllBytes(), StandardCharsets.US_ASCII);
        }
    }

    static String checksum(byte[] bytes) {
        CRC32 crc = new CRC32();
        crc.update(bytes);
        return HexFormat.of().toHexDigits((int) crc.getValue());
    }
}
