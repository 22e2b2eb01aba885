package io.raftmq.broker.filter;

import io.raftmq.broker.filter.SqlToken.Kind;
import io.raftmq.client.wire.Printable;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Splits a condition into tokens. Keywords are case-insensitive. A bare name has letters, digits and {@code _ $ .} and does not
 * begin with a digit; any other name goes in double quotes or backticks.
 */
final class SqlLexer {
    static final String QUOTE_NAMES = "such a property name goes in double quotes, as in \"tenant-id\"";

    private static final Set<String> KEYWORDS = Set.of(
            "AND", "OR", "NOT", "BETWEEN", "IN", "IS", "NULL", "TRUE", "FALSE", "CONTAINS", "STARTSWITH", "ENDSWITH");

    private static final Pattern LONG_LITERAL = Pattern.compile("\\d+[lL]");

    private final String text;
    private int at;

    SqlLexer(String text, int from) {
        this.text = text;
        this.at = from;
    }

    SqlToken next() {
        while (at < text.length() && Character.isWhitespace(text.charAt(at))) {
            at++;
        }
        if (at == text.length()) {
            return new SqlToken(Kind.END, "", at);
        }
        char first = text.charAt(at);
        if (first == '\'') {
            return quoted(Kind.STRING, "a string");
        }
        if (first == '"' || first == '`') {
            return quoted(first == '"' ? Kind.DOUBLE_QUOTED_NAME : Kind.NAME, "a name");
        }
        if (Numeric.isDigit(first)
                || (first == '.' && at + 1 < text.length() && Numeric.isDigit(text.charAt(at + 1)))) {
            return number();
        }
        return isNameStart(first) ? word() : sign();
    }

    /** A doubled quote stands for one. */
    private SqlToken quoted(Kind kind, String what) {
        char quote = text.charAt(at);
        int from = at++;
        StringBuilder content = new StringBuilder();
        while (at < text.length()) {
            char c = text.charAt(at++);
            if (c != quote) {
                content.append(c);
            } else if (at < text.length() && text.charAt(at) == quote) {
                content.append(c);
                at++;
            } else {
                return new SqlToken(kind, content.toString(), from);
            }
        }
        throw new BadFilterException(what + " has no closing quote", from);
    }

    private SqlToken number() {
        int from = at;
        while (at < text.length() && isInNumber(at, from)) {
            at++;
        }
        String number = text.substring(from, at);
        if (LONG_LITERAL.matcher(number).matches()) {
            number = number.substring(0, number.length() - 1);
        }
        if (Numeric.parse(number) == null) {
            throw new BadFilterException("'" + number + "' is not a number in decimal notation; " + QUOTE_NAMES, from);
        }
        return new SqlToken(Kind.NUMBER, number, from);
    }

    /** Letters are taken in, so that {@code 12ab} is a bad number and not a number and a name. */
    private boolean isInNumber(int index, int from) {
        char c = text.charAt(index);
        if ((c == '+' || c == '-') && index > from) {
            return (text.charAt(index - 1) | 0x20) == 'e';
        }
        return isNamePart(c);
    }

    private SqlToken word() {
        int from = at;
        while (at < text.length() && isNamePart(text.charAt(at))) {
            at++;
        }
        return keywordOrName(text.substring(from, at), from);
    }

    static SqlToken keywordOrName(String word, int from) {
        String upper = word.toUpperCase(Locale.ROOT);
        return KEYWORDS.contains(upper) ? new SqlToken(Kind.KEYWORD, upper, from) : new SqlToken(Kind.NAME, word, from);
    }

    private SqlToken sign() {
        int from = at;
        for (String sign : new String[] {"<>", "<=", ">=", "=", "<", ">", "(", ")", ",", "+", "-"}) {
            if (text.startsWith(sign, at)) {
                at += sign.length();
                return new SqlToken(Kind.SIGN, sign, from);
            }
        }
        throw new BadFilterException(unknownSign(), at);
    }

    private String unknownSign() {
        if (text.startsWith("!=", at)) {
            return "use '<>' instead of '!='";
        } else if (text.startsWith("&&", at) || text.startsWith("||", at)) {
            return "'&&' and '||' are written AND and OR";
        } else if (text.startsWith("/*", at)) {
            return "comments are not supported";
        }
        return "'" + Printable.line(Character.toString(text.codePointAt(at))) + "' is not allowed outside quotes; "
                + QUOTE_NAMES;
    }

    private static boolean isNameStart(char c) {
        return Character.isLetter(c) || c == '_' || c == '$';
    }

    private static boolean isNamePart(char c) {
        return isNameStart(c) || Numeric.isDigit(c) || c == '.';
    }
}
