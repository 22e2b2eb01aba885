package io.raftmq.broker.filter;

import org.jspecify.annotations.Nullable;

/** The tests that RocketMQ evaluates differently. Where its evaluation fails and drops the message, the result is unknown. */
sealed interface RocketMqPredicate extends Condition {
    /** A property used as a condition. It is a string, so it is never true. */
    record Alone(Operand.Property property) implements RocketMqPredicate {
        @Override
        public Truth test(Properties message) {
            return message.property(property.name()) == null ? Truth.UNKNOWN : Truth.FALSE;
        }

        @Override
        public boolean mayBeTrue(long tagSummary) {
            return false;
        }
    }

    /** A test that is false where the native one is unknown. */
    record FalseIfUnknown(Condition part) implements RocketMqPredicate {
        @Override
        public Truth test(Properties message) {
            return Truth.of(part.test(message) == Truth.TRUE);
        }
    }

    /** Either side may be a condition, whose value is a boolean or null. */
    record Compare(SqlNode left, Comparison comparison, SqlNode right) implements RocketMqPredicate {
        @Override
        public Truth test(Properties message) {
            Object one = value(left, message);
            Object other = value(right, message);
            if (one == null || other == null) {
                return one == null && other != null ? Truth.UNKNOWN : comparison.equality(one == null);
            }
            try {
                return test(one, other);
            } catch (NumberFormatException e) {
                return Truth.UNKNOWN;
            }
        }

        private Truth test(Object one, Object other) {
            if (one instanceof String text && other instanceof Boolean flag) {
                return comparison.equality(Boolean.parseBoolean(text) == flag);
            } else if (one instanceof Boolean || other instanceof Boolean) {
                return other instanceof String ? Truth.UNKNOWN : comparison.equality(one.equals(other));
            }
            boolean texts = one instanceof String && other instanceof String;
            if (texts && comparison.isOfEquality()) {
                return comparison.equality(one.equals(other));
            }
            boolean whole = !texts && !isDecimal(one) && !isDecimal(other);
            Numeric first = number(one, whole);
            Numeric second = number(other, whole);
            return comparison.of(whole ? first.compare(second) : Double.compare(first.decimal(), second.decimal()));
        }

        private static boolean isDecimal(Object value) {
            return value instanceof Numeric number && !number.whole();
        }

        /** Java's parsers also accept digits of other scripts in integers, and blanks, suffixes and NaN in decimals. */
        private static Numeric number(Object value, boolean whole) {
            if (value instanceof Numeric number) {
                return number;
            }
            String text = (String) value;
            if (!whole) {
                return new Numeric(false, 0, Double.parseDouble(text));
            }
            Numeric plain = Numeric.parse(text);
            return plain != null ? plain : Numeric.of(Long.parseLong(text));
        }

        private static @Nullable Object value(SqlNode node, Properties message) {
            if (node instanceof Operand.Property property) {
                return message.property(property.name());
            } else if (node instanceof Operand.Number number) {
                return number.value();
            } else if (node instanceof Operand.Text text) {
                return text.value();
            }
            Truth truth = ((Condition) node).test(message);
            return truth == Truth.UNKNOWN ? null : Boolean.valueOf(truth == Truth.TRUE);
        }
    }
}
