package io.raftmq.broker.filter;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The condition of a RocketMQ client. It matches what RocketMQ delivers, and what the native reading matches, which release 0.2.0
 * delivers.
 *
 * @param asNative null if the native grammar refuses the text
 */
record RocketMqSql(Filter asRocketMq, @Nullable Filter asNative) implements Filter {
    /** No native condition can begin like this. */
    static final String PREFIX = "sql:rocketmq:";

    private static final long ANY_TAGS = -1L;

    /** Returns the native filter, or throws its error, if RocketMQ's reading adds nothing. */
    static Filter compile(String text) {
        Filter asRocketMq = readAsRocketMq(text);
        try {
            Filter asNative = SqlFilter.of(new SqlParser(text, PREFIX.length()).parse());
            return asRocketMq == null || asRocketMq.equals(asNative) ? asNative : new RocketMqSql(asRocketMq, asNative);
        } catch (BadFilterException e) {
            if (asRocketMq == null) {
                throw e;
            }
            return new RocketMqSql(asRocketMq, null);
        }
    }

    /** Null if RocketMQ refuses it or plainly delivers nothing, as for {@code a LIKE 'b'}, which it reads as {@code a}. */
    private static @Nullable Filter readAsRocketMq(String text) {
        try {
            Condition condition = simplify(new RocketMqParser(text, PREFIX.length()).parse(), false);
            return condition.mayBeTrue(ANY_TAGS) ? SqlFilter.of(condition) : null;
        } catch (BadFilterException e) {
            return null;
        }
    }

    /** Uses native tests where they match the same messages. False and unknown differ only if they are {@code negated}. */
    private static Condition simplify(Condition condition, boolean negated) {
        if (condition instanceof Condition.All all) {
            return new Condition.All(simplify(all.parts(), negated));
        } else if (condition instanceof Condition.Any any) {
            return new Condition.Any(simplify(any.parts(), negated));
        } else if (condition instanceof Condition.Not not) {
            return new Condition.Not(simplify(not.part(), !negated));
        } else if (condition instanceof RocketMqPredicate.FalseIfUnknown test && !negated) {
            return test.part();
        } else if (condition instanceof RocketMqPredicate.Compare test) {
            Comparison comparison = test.comparison();
            if (test.left() instanceof Operand.Property property && test.right() instanceof Operand.Text text) {
                return new Predicate.Compare(property, comparison, text);
            }
            // With the property on the right, a missing one counts as unequal.
            if ((test.left() instanceof Operand.Text || test.left() instanceof Operand.Number)
                    && test.right() instanceof Operand.Property
                    && comparison != (negated ? Comparison.EQUAL : Comparison.DIFFERENT)) {
                return simplify(
                        new RocketMqPredicate.Compare(
                                /* left= */ test.right(), comparison.mirrored(), /* right= */ test.left()),
                        negated);
            }
        }
        return condition;
    }

    private static List<Condition> simplify(List<Condition> parts, boolean negated) {
        return parts.stream().map(part -> simplify(part, negated)).toList();
    }

    @Override
    public boolean matches(Properties message) {
        return (asNative != null && asNative.matches(message)) || asRocketMq.matches(message);
    }

    @Override
    public boolean mayMatch(long tagSummary) {
        return (asNative != null && asNative.mayMatch(tagSummary)) || asRocketMq.mayMatch(tagSummary);
    }

    @Override
    public boolean covers(Filter other) {
        return other instanceof RocketMqSql sql
                ? sql.isCoveredBy(this)
                : (asNative != null && asNative.covers(other)) || asRocketMq.covers(other);
    }

    @Override
    public boolean requiresValueOf(String property) {
        return asRocketMq.requiresValueOf(property) && (asNative == null || asNative.requiresValueOf(property));
    }

    boolean isCoveredBy(Filter other) {
        return other.covers(asRocketMq) && (asNative == null || other.covers(asNative));
    }

    @Override
    public String normalForm() {
        return PREFIX + asRocketMq.normalForm() + (asNative == null ? "" : asNative.normalForm());
    }
}
