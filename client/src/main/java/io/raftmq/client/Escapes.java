package io.raftmq.client;

import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Escapes control characters in this package's messages, as {@code wire.Printable} does; the API may not depend on that package. */
final class Escapes {

    private static final Pattern CONTROL = Pattern.compile("[\\p{Cc}\\x{2028}-\\x{202E}\\x{2066}-\\x{2069}]");

    private Escapes() {}

    static String line(@Nullable Object value) {
        return CONTROL.matcher(String.valueOf(value))
                .replaceAll(
                        found -> Matcher.quoteReplacement(escape(found.group().charAt(0))));
    }

    private static String escape(char c) {
        return '\\'
                + switch (c) {
                    case '\n' -> "n";
                    case '\r' -> "r";
                    case '\t' -> "t";
                    default -> "u" + HexFormat.of().toHexDigits(c);
                };
    }
}
