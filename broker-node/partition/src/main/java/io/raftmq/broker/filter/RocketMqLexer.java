package io.raftmq.broker.filter;

import io.raftmq.broker.filter.SqlToken.Kind;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Splits a condition as RocketMQ does. Tokens need no separator, so {@code 5f}, {@code 05} and {@code 0x5} are two each. */
final class RocketMqLexer {
    private static final Pattern TOKEN = Pattern.compile(
            "(?:\\s|--[^\\r\\n]*+[\\r\\n]|/\\*.*?\\*/)*+(?:"
                    + "(?<string>(?:'[^']*+')++)"
                    + "|(?<number>(?:\\d++\\.\\d*+|\\.\\d++)(?:e[+-]?\\d++)?|\\d++e[+-]?\\d++|0|\\d++l?)"
                    + "|(?<word>[a-z_$][\\w$]*+)"
                    + "|(?<sign><>|[<>]=?|[-+=(),])"
                    + "|\\z)",
            Pattern.DOTALL | Pattern.CASE_INSENSITIVE);

    private final Matcher matcher;

    RocketMqLexer(String text, int from) {
        matcher = TOKEN.matcher(text).region(from, text.length());
    }

    SqlToken next() {
        int at = matcher.regionStart();
        if (!matcher.lookingAt()) {
            throw new BadFilterException("unexpected character", at);
        }
        String string = matcher.group("string");
        String number = matcher.group("number");
        String word = matcher.group("word");
        String sign = matcher.group("sign");
        matcher.region(matcher.end(), matcher.regionEnd());
        if (string != null) {
            return new SqlToken(
                    Kind.STRING, string.substring(1, string.length() - 1).replace("''", "'"), at);
        } else if (number != null) {
            return new SqlToken(Kind.NUMBER, number.toUpperCase(Locale.ROOT).replace("L", ""), at);
        } else if (word != null) {
            return SqlLexer.keywordOrName(word, at);
        }
        return sign != null ? new SqlToken(Kind.SIGN, sign, at) : new SqlToken(Kind.END, "", at);
    }
}
