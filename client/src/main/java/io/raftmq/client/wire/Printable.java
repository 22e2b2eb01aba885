package io.raftmq.client.wire;

import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/**
 * Makes users' text safe for terminals and logs: control characters, line separators and bidirectional overrides become JSON escapes.
 * Backslashes stay as they are, so escaping twice changes nothing.
 */
public final class Printable {

    private Printable() {}

    /** The value as one line. */
    public static String line(@Nullable Object value) {
        return escape(String.valueOf(value), false);
    }

    /** The text with its newlines and tabs kept. */
    public static String lines(String text) {
        return escape(text, true);
    }

    private static String escape(String text, boolean keepLayout) {
        int plain = 0;
        while (plain < text.length() && !isControl(text.charAt(plain))) {
            plain++;
        }
        if (plain == text.length()) {
            return text;
        }
        StringBuilder out = new StringBuilder(text.length()).append(text, 0, plain);
        for (int i = plain; i < text.length(); i++) {
            char c = text.charAt(i);
            if (!isControl(c) || (keepLayout && (c == '\n' || c == '\t'))) {
                out.append(c);
            } else {
                out.append('\\')
                        .append(
                                switch (c) {
                                    case '\n' -> "n";
                                    case '\r' -> "r";
                                    case '\t' -> "t";
                                    default -> "u" + HexFormat.of().toHexDigits(c);
                                });
            }
        }
        return out.toString();
    }

    private static boolean isControl(char c) {
        return Character.isISOControl(c) || (c >= 0x2028 && c <= 0x202E) || (c >= 0x2066 && c <= 0x2069);
    }
}
