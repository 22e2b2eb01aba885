package io.raftmq.broker.gateway.remoting.codec;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;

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
