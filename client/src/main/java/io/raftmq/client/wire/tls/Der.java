package io.raftmq.client.wire.tls;

import java.io.ByteArrayOutputStream;
import java.security.PublicKey;
import java.util.Arrays;

/** As much of ASN.1's DER as it takes to tell key formats apart and to convert them to PKCS #8, which the JDK reads. */
final class Der {
    private static final byte INTEGER = 0x02;
    private static final byte OCTET_STRING = 0x04;
    private static final byte SEQUENCE = 0x30;
    private static final int VERSION_BYTES = 3;

    private Der() {}

    /** Text may begin with "0", the tag of a sequence, but not continue with a long length or the tag of an integer. */
    static boolean isSequence(byte[] bytes) {
        return bytes.length > 8 && bytes[0] == SEQUENCE && ((bytes[1] & 0xFC) == 0x80 || bytes[2] == INTEGER);
    }

    /** The one-byte integer with which a sequence begins, or -1. */
    static int version(byte[] bytes) {
        if (!isSequence(bytes)) {
            return -1;
        }
        int start = content(bytes, 0);
        return bytes[start] == INTEGER && bytes[start + 1] == 1 ? bytes[start + 2] : -1;
    }

    /** Wraps a PKCS #1 or SEC1 key in a PrivateKeyInfo (RFC 5208) with the public key's algorithm identifier. */
    static byte[] toPkcs8(byte[] key, PublicKey publicKey) {
        if (version(key) < 0 || key[content(key, 0) + VERSION_BYTES] == SEQUENCE) {
            return key;
        }
        byte[] info = publicKey.getEncoded();
        int algorithm = content(info, 0);
        return element(
                SEQUENCE,
                new byte[] {INTEGER, 1, 0},
                Arrays.copyOfRange(info, algorithm, end(info, algorithm)),
                element(OCTET_STRING, key));
    }

    private static int content(byte[] bytes, int element) {
        return element + 2 + (bytes[element + 1] < 0 ? bytes[element + 1] & 0x7F : 0);
    }

    private static int end(byte[] bytes, int element) {
        int content = content(bytes, element);
        int length = Math.max(bytes[element + 1], 0);
        for (int i = element + 2; i < content; i++) {
            length = length << 8 | (bytes[i] & 0xFF);
        }
        return content + length;
    }

    private static byte[] element(byte tag, byte[]... parts) {
        int length = Arrays.stream(parts).mapToInt(part -> part.length).sum();
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.write(tag);
        if (length < 0x80) {
            out.write(length);
        } else {
            int lengthBytes = Integer.BYTES - Integer.numberOfLeadingZeros(length) / 8;
            out.write(0x80 | lengthBytes);
            for (int i = lengthBytes - 1; i >= 0; i--) {
                out.write(length >>> (8 * i));
            }
        }
        Arrays.stream(parts).forEach(out::writeBytes);
        return out.toByteArray();
    }
}
