package io.raftmq.client.wire;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import net.jpountz.lz4.LZ4Factory;
import org.slf4j.LoggerFactory;

/**
 * Loads lz4-java, and on Linux deletes the copy of its native library that it unpacked; the mapping outlives the file. The library
 * deletes it only when the JVM exits normally, and does not tell its name, so the process's own mappings are searched.
 */
final class Lz4Library {
    private static final Path MAPPINGS = Path.of("/proc/self/maps");
    private static final Pattern UNPACKED = Pattern.compile("(?m) (/.*/liblz4-java-\\d+\\.so)$");

    static final LZ4Factory FACTORY = load();

    private Lz4Library() {}

    private static LZ4Factory load() {
        LZ4Factory factory = LZ4Factory.fastestInstance();
        try {
            if (Files.isReadable(MAPPINGS)) {
                Matcher file = UNPACKED.matcher(Files.readString(MAPPINGS, StandardCharsets.ISO_8859_1));
                if (file.find()) {
                    Files.deleteIfExists(Path.of(file.group(1)));
                }
            }
        } catch (IOException | InvalidPathException | SecurityException e) {
            LoggerFactory.getLogger(Lz4Library.class)
                    .debug("the unpacked LZ4 library cannot be deleted until the JVM exits", e);
        }
        return factory;
    }
}
