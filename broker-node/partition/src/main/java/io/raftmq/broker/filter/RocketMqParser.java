package io.raftmq.broker.filter;

import io.raftmq.broker.filter.SqlToken.Kind;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads a condition as RocketMQ does. Unlike in {@link SqlParser}, NOT binds as tightly as a minus sign, a condition is a value that
 * can be compared, and text after a complete condition is ignored.
 */
final class RocketMqParser {
    private static final int MAX_DEPTH = 200;
    private static final Condition NULL = new Condition.Constant(Truth.UNKNOWN);
    private static final Condition FALSE = new Condition.Constant(Truth.FALSE);

    /** Minus anything but a number is null too, but unlike the keyword it may be compared, and is no condition. */
    private static final Condition NO_NUMBER = new Condition.All(List.of(NULL));

    private final RocketMqLexer lexer;
    private SqlToken token;
    private int depth;

    RocketMqParser(String text, int from) {
        lexer = new RocketMqLexer(text, from);
        token = lexer.next();
    }

    Condition parse() {
        return condition(or());
    }

    private SqlNode or() {
        return joined("OR", () -> joined("AND", this::equality, Condition.All::new), Condition.Any::new);
    }

    private SqlNode joined(String keyword, Supplier<SqlNode> part, Function<List<Condition>, Condition> join) {
        List<SqlNode> parts = new ArrayList<>();
        do {
            parts.add(part.get());
        } while (accept(keyword));
        return parts.size() == 1
                ? parts.get(0)
                : join.apply(parts.stream().map(this::condition).toList());
    }

    private SqlNode equality() {
        SqlNode left = relation();
        while (true) {
            Comparison comparison = acceptComparison(true);
            if (comparison != null) {
                SqlNode right = relation();
                require(!left.equals(NULL) && !right.equals(NULL));
                left = compare(left, comparison, right);
            } else if (accept("IS")) {
                boolean negated = accept("NOT");
                require(accept("NULL"));
                left = left instanceof Operand.Property property
                        ? new Predicate.IsNull(property, negated)
                        : compare(left, negated ? Comparison.DIFFERENT : Comparison.EQUAL, NULL);
            } else {
                return left;
            }
        }
    }

    private SqlNode relation() {
        SqlNode left = unary();
        for (Condition test = testOf(left); test != null; test = testOf(left)) {
            left = test;
        }
        return left;
    }

    /** Null if no operator follows. */
    private @Nullable Condition testOf(SqlNode left) {
        Comparison comparison = acceptComparison(false);
        if (comparison != null) {
            return compare(left, comparison, unary());
        }
        boolean negated = accept("NOT");
        if (accept("BETWEEN")) {
            return between(left, negated);
        } else if (accept("IN")) {
            require(left instanceof Operand.Property && accept("("));
            Set<String> texts = new HashSet<>();
            do {
                texts.add(take(Kind.STRING));
            } while (accept(","));
            require(accept(")"));
            return new Predicate.InTexts((Operand.Property) left, texts, negated);
        }
        for (Predicate.Part.Where where : Predicate.Part.Where.values()) {
            if (accept(where.name())) {
                return part(left, where, take(Kind.STRING), negated);
            }
        }
        require(!negated);
        return null;
    }

    private Condition between(SqlNode value, boolean negated) {
        SqlNode low = unary();
        require(accept("AND"));
        SqlNode high = unary();
        Condition within = new Condition.All(
                List.of(compare(value, Comparison.AT_LEAST, low), compare(value, Comparison.AT_MOST, high)));
        if (!negated && low instanceof Operand.Number from && high instanceof Operand.Number to) {
            // RocketMQ checks the order only of bounds without a minus sign.
            require(to.value().decimal() <= 0 || from.value().compare(to.value()) <= 0);
        }
        return negated ? new Condition.Not(within) : within;
    }

    private static Condition part(SqlNode left, Predicate.Part.Where where, String part, boolean negated) {
        if (part.isEmpty()) {
            return FALSE;
        } else if (left instanceof Operand.Property property) {
            return new RocketMqPredicate.FalseIfUnknown(new Predicate.Part(property, where, part, negated));
        }
        return new Condition.Constant(
                Truth.of(left instanceof Operand.Text text && where.finds(part, text.value()) != negated));
    }

    private Condition compare(SqlNode left, Comparison comparison, SqlNode right) {
        require(comparison.isOfEquality() || (isOrdered(left) && isOrdered(right)));
        // A chain such as a = b = c deepens the tree without recursion here.
        require(left instanceof Operand || ++depth <= MAX_DEPTH);
        return new RocketMqPredicate.Compare(left, comparison, right);
    }

    private static boolean isOrdered(SqlNode node) {
        return node instanceof Operand.Property || node instanceof Operand.Number || node.equals(NO_NUMBER);
    }

    private SqlNode unary() {
        require(++depth <= MAX_DEPTH);
        SqlNode node;
        if (accept("NOT")) {
            node = new Condition.Not(condition(unary()));
        } else if (accept("+")) {
            node = unary();
        } else if (accept("-")) {
            node = unary() instanceof Operand.Number number
                    ? new Operand.Number(number.value().negated())
                    : NO_NUMBER;
        } else if (accept("(")) {
            node = or();
            require(accept(")"));
        } else {
            node = operand();
        }
        depth--;
        return node;
    }

    private SqlNode operand() {
        if (accept("NULL")) {
            return NULL;
        } else if (token.isKeyword("TRUE") || token.isKeyword("FALSE")) {
            return new Condition.Constant(Truth.valueOf(take(Kind.KEYWORD)));
        }
        return switch (token.kind()) {
            case STRING -> new Operand.Text(take(Kind.STRING));
            case NUMBER -> new Operand.Number(Objects.requireNonNull(Numeric.parse(take(Kind.NUMBER))));
            default -> new Operand.Property(take(Kind.NAME));
        };
    }

    private Condition condition(SqlNode node) {
        if (node instanceof Operand.Property property) {
            return new RocketMqPredicate.Alone(property);
        }
        require(node instanceof Condition && !node.equals(NO_NUMBER));
        return (Condition) node;
    }

    private @Nullable Comparison acceptComparison(boolean ofEquality) {
        for (Comparison comparison : Comparison.values()) {
            if (comparison.isOfEquality() == ofEquality && accept(comparison.sign())) {
                return comparison;
            }
        }
        return null;
    }

    private boolean accept(String keywordOrSign) {
        boolean found = token.isKeyword(keywordOrSign) || token.isSign(keywordOrSign);
        if (found) {
            token = lexer.next();
        }
        return found;
    }

    private String take(Kind kind) {
        require(token.kind() == kind);
        String text = token.text();
        token = lexer.next();
        return text;
    }

    /** Users see the native parser's error, which says more. */
    private void require(boolean valid) {
        if (!valid) {
            throw new BadFilterException("not valid in RocketMQ's SQL92", token.position());
        }
    }
}
