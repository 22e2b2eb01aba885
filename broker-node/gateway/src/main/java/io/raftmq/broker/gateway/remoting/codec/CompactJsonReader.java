package io.raftmq.broker.gateway.remoting.codec;

import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A fast path for the JSON headers that RocketMQ's Java client usually writes: ASCII without white space, known names, and no escapes
 * but the property separators. It rejects nothing; any other header is left to the general parser in {@link JsonHeader}.
 */
final class CompactJsonReader {

    /** Below the general parser's limit for a name. */
    private static final int MAX_NAME_CHARS = 64;

    private static final int MAX_BYTES = 8 << 10;
    private static final int MAX_DIGITS = 10;
    private static final byte[] NO_BODY = new byte[0];

    private final byte[] json;
    private int at;
    private boolean unsupported;

    private CompactJsonReader(byte[] json) {
        this.json = json;
    }

    /** Returns null if the header needs the general parser. */
    static @Nullable Command read(byte[] header) {
        return header.length > MAX_BYTES ? null : new CompactJsonReader(header).command();
    }

    private @Nullable Command command() {
        int code = 0;
        int version = 0;
        int opaque = 0;
        int flag = 0;
        String language = Command.JAVA;
        Map<String, String> fields = new HashMap<>(32);
        expect('{');
        do {
            switch (name()) {
                case "code" -> code = number();
                case "version" -> version = number();
                case "opaque" -> opaque = number();
                case "flag" -> flag = number();
                case "language" -> language = string();
                case "extFields" -> readFields(fields);
                case "serializeTypeCurrentRPC" -> string();
                default -> unsupported = true;
            }
        } while (accept(','));
        expect('}');
        return unsupported ? null : new Command(code, false, language, version, opaque, flag, null, fields, NO_BODY);
    }

    private void readFields(Map<String, String> fields) {
        expect('{');
        do {
            fields.put(name(), string());
        } while (accept(','));
        expect('}');
        unsupported |= fields.size() > CommandCodec.MAX_FIELDS;
    }

    private String name() {
        String name = string();
        unsupported |= name.length() > MAX_NAME_CHARS;
        expect(':');
        return name;
    }

    private String string() {
        expect('"');
        String text = unescaped();
        if (accept('"')) {
            return text;
        }
        StringBuilder whole = new StringBuilder(json.length).append(text);
        while (accept('\\')) {
            whole.append(separator()).append(unescaped());
        }
        expect('"');
        return whole.toString();
    }

    /** Printable ASCII up to a quote or a backslash. */
    private String unescaped() {
        int start = at;
        int end = start;
        while (end < json.length && json[end] >= ' ' && json[end] != '"' && json[end] != '\\') {
            end++;
        }
        at = end;
        return new String(json, start, end - start, StandardCharsets.ISO_8859_1);
    }

    /** The rest of the escape of U+0001 or U+0002. */
    private char separator() {
        unsupported |= !(accept('u') && accept('0') && accept('0') && accept('0'));
        if (accept('1')) {
            return 1;
        }
        expect('2');
        return 2;
    }

    private int number() {
        if (accept('0')) {
            return 0;
        }
        int start = at;
        long value = 0;
        while (at < json.length && at - start < MAX_DIGITS && json[at] >= '0' && json[at] <= '9') {
            value = value * 10 + json[at++] - '0';
        }
        unsupported |= at == start || value > Integer.MAX_VALUE;
        return (int) value;
    }

    private void expect(char wanted) {
        unsupported = !accept(wanted);
    }

    /** Accepts nothing once the header is unsupported, which ends all loops. */
    private boolean accept(char wanted) {
        if (unsupported || at == json.length || json[at] != wanted) {
            return false;
        }
        at++;
        return true;
    }
}
