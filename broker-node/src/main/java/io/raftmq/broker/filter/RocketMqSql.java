package io.raftmq.broker.filter;

import io.raftmq.broker.filter.SqlToken.Kind;
import io.raftmq.client.wire.FilterSyntax;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Rewrites a condition so that it also passes what RocketMQ's evaluator passes. The result matches all that the original does, and adds
 * only syntax that every release can evaluate.
 */
final class RocketMqSql {
    private static final Pattern LEXEME = Pattern.compile(
            "'[^']*'|\"[^\"]*\"|`[^`]*`"
                    + "|(?<comment>--[^\\r\\n]*|/\\*.*?\\*/)"
                    + "|(?<![\\p{L}\\w$.])0[xX](?<hex>\\p{XDigit}{1,15})[lL]?\\b",
            Pattern.DOTALL);

    /** RocketMQ reads any other text as false. */
    private static final String SPELLINGS_OF_TRUE = Stream.of("tr", "tR", "Tr", "TR")
            .flatMap(start -> Stream.of("ue", "uE", "Ue", "UE").map(start::concat))
            .collect(Collectors.joining("','", "('", "')"));

    private final String source;
    private final StringBuilder result = new StringBuilder();
    private int copied;

    private RocketMqSql(String source) {
        this.source = source;
    }

    /** Returns the filter itself if it is invalid, or if the result would exceed a limit. */
    static String widen(String filter) {
        if (filter.length() > FilterSyntax.MAX_CHARS) {
            return filter;
        }
        try {
            String widened = new RocketMqSql(withoutCommentsAndHex(filter)).rewrite();
            var unused = FilterCache.get(widened);
            return widened;
        } catch (BadFilterException e) {
            return filter;
        }
    }

    /** RocketMQ stops reading at the x of a hexadecimal number. That reading passes, and so does the intended one. */
    private static String withoutCommentsAndHex(String filter) {
        StringBuilder plain = new StringBuilder();
        String truncated = null;
        Matcher lexeme = LEXEME.matcher(filter);
        while (lexeme.find()) {
            if (lexeme.group("comment") != null) {
                lexeme.appendReplacement(plain, " ");
            } else if (lexeme.group("hex") != null) {
                lexeme.appendReplacement(plain, "");
                if (truncated == null) {
                    truncated = plain.substring(FilterSyntax.SQL_PREFIX.length()) + "0";
                }
                plain.append(Long.parseLong(lexeme.group("hex"), 16));
            }
        }
        lexeme.appendTail(plain);
        return truncated != null && parses(truncated) ? plain + " OR" + truncated : plain.toString();
    }

    private static boolean parses(String condition) {
        try {
            new SqlParser(condition, 0, (test, negated, from, to) -> {}).parse();
            return true;
        } catch (BadFilterException e) {
            return false;
        }
    }

    private String rewrite() {
        new SqlParser(source, FilterSyntax.SQL_PREFIX.length(), this::replace).parse();
        return result.append(source, copied, source.length()).toString().strip();
    }

    private void replace(SqlNode test, boolean negated, int from, int to) {
        String replacement =
                replacement(test, negated, source.substring(from, to).strip());
        if (replacement != null) {
            result.append(source, copied, from).append('(').append(replacement).append(") ");
            copied = to;
        }
    }

    /** A test that is true more often, or under a negation false more often; null if this one will do. */
    private static @Nullable String replacement(SqlNode test, boolean negated, String text) {
        if (test instanceof Operand.Property) {
            return text + (negated ? " <> " + text : " = TRUE");
        }
        if (test instanceof Predicate.Part part && negated) {
            return part.text().isEmpty() ? "FALSE" : names(text).get(0) + " IS NOT NULL AND " + text;
        }
        if (test instanceof Predicate.Compare compare
                && compare.left() instanceof Operand.Property
                && compare.comparison().isOfEquality()) {
            String also = alsoPassing(compare.right(), (compare.comparison() == Comparison.EQUAL) != negated, text);
            return also == null ? null : text + (negated ? " AND NOT (" : " OR (") + also + ")";
        }
        return null;
    }

    /** When RocketMQ finds a property {@code equal} to the other operand, or unequal, while the native comparison is unknown. */
    private static @Nullable String alsoPassing(Operand other, boolean equal, String text) {
        List<String> names = names(text);
        String name = names.get(0);
        if (other instanceof Operand.Property) {
            return name + (equal ? " IS NULL AND " : " IS NOT NULL AND ") + names.get(1) + " IS NULL";
        }
        if (!isName(new SqlLexer(text.replace('(', ' '), 0).next())) {
            return equal ? null : name + " IS NULL";
        }
        return other instanceof Operand.Bool bool && bool.value() != equal
                ? name + " NOT IN " + SPELLINGS_OF_TRUE
                : null;
    }

    /** The property names in a test, as they are written. */
    private static List<String> names(String text) {
        List<String> names = new ArrayList<>();
        SqlLexer lexer = new SqlLexer(text, 0);
        SqlToken token = lexer.next();
        while (token.kind() != Kind.END) {
            SqlToken next = lexer.next();
            if (isName(token)) {
                names.add(text.substring(token.position(), next.position()).strip());
            }
            token = next;
        }
        return names;
    }

    private static boolean isName(SqlToken token) {
        return token.kind() == Kind.NAME || token.kind() == Kind.DOUBLE_QUOTED_NAME;
    }
}
