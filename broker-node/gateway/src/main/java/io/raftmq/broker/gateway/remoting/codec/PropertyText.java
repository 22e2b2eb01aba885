package io.raftmq.broker.gateway.remoting.codec;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A message's properties as RocketMQ writes them: name, U+0001, value, U+0002, repeated. */
public final class PropertyText {
    public static final int MAX_BYTES = Short.MAX_VALUE;

    private static final char AFTER_NAME = 1;
    private static final char AFTER_VALUE = 2;

    private PropertyText() {}

    /** Entries without a name or a value are skipped, as RocketMQ's clients do. */
    public static Map<String, String> read(String text) {
        if (text.length() > MAX_BYTES / 3 && text.getBytes(StandardCharsets.UTF_8).length > MAX_BYTES) {
            throw new RefusedException(
                    ResponseCode.MESSAGE_ILLEGAL, "the message's properties have more than " + MAX_BYTES + " bytes");
        }
        Map<String, String> properties = new LinkedHashMap<>();
        int start = 0;
        int separator = -1;
        for (int i = 0; i <= text.length(); i++) {
            char c = i == text.length() ? AFTER_VALUE : text.charAt(i);
            if (c == AFTER_NAME && separator < start) {
                separator = i;
            } else if (c == AFTER_VALUE) {
                if (separator > start && separator < i - 1) {
                    properties.put(text.substring(start, separator), text.substring(separator + 1, i));
                }
                start = i + 1;
            }
        }
        return properties;
    }

    /** Properties that every message gets, encoded once. */
    static final class Fixed {
        private final Map<String, String> properties;
        private final byte[] text;
        private final boolean complete;

        Fixed(Map<String, String> properties) {
            this.properties = properties;
            this.text = write(properties, () -> {});
            this.complete = read(new String(text, StandardCharsets.UTF_8)).equals(properties);
        }
    }

    /** Writes both, the fixed ones replacing others of the same name. Short ASCII properties need no temporary strings. */
    static byte[] write(Map<String, String> properties, Fixed fixed, Runnable omitted) {
        byte[] text = fixed.complete ? writeAscii(properties, fixed) : null;
        if (text != null) {
            return text;
        }
        Map<String, String> all = new LinkedHashMap<>(properties);
        all.putAll(fixed.properties);
        return write(all, omitted);
    }

    private static byte @Nullable [] writeAscii(Map<String, String> properties, Fixed fixed) {
        long size = fixed.text.length;
        for (Map.Entry<String, String> property : properties.entrySet()) {
            size += property.getKey().length() + 2L + property.getValue().length();
            if (size > MAX_BYTES || fixed.properties.containsKey(property.getKey())) {
                return null;
            }
        }
        byte[] text = new byte[(int) size];
        int at = 0;
        for (Map.Entry<String, String> property : properties.entrySet()) {
            int valueAt = at + property.getKey().length() + 1;
            if (!putAscii(property.getKey(), AFTER_NAME, text, at)
                    || !putAscii(property.getValue(), AFTER_VALUE, text, valueAt)) {
                return null;
            }
            at = valueAt + property.getValue().length() + 1;
        }
        System.arraycopy(fixed.text, 0, text, at, fixed.text.length);
        return text;
    }

    /** Returns false for a separator or a character outside ASCII. */
    private static boolean putAscii(String from, char separator, byte[] into, int at) {
        int length = from.length();
        for (int i = 0; i < length; i++) {
            char c = from.charAt(i);
            if (c <= AFTER_VALUE || c > Byte.MAX_VALUE) {
                return false;
            }
            into[at + i] = (byte) c;
        }
        into[at + length] = (byte) separator;
        return true;
    }

    /** @param omitted called for each property that the format cannot carry: one with a separator in it, or beyond the size limit */
    public static byte[] write(Map<String, String> properties, Runnable omitted) {
        ByteArrayOutputStream out = new ByteArrayOutputStream(256);
        properties.forEach((name, value) -> {
            byte[] entry = (name + AFTER_NAME + value + AFTER_VALUE).getBytes(StandardCharsets.UTF_8);
            if (name.indexOf(AFTER_NAME) >= 0
                    || name.indexOf(AFTER_VALUE) >= 0
                    || value.indexOf(AFTER_VALUE) >= 0
                    || out.size() + entry.length > MAX_BYTES) {
                omitted.run();
            } else {
                out.writeBytes(entry);
            }
        });
        return out.toByteArray();
    }
}
