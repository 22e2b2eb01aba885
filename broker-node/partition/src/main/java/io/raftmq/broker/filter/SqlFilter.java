package io.raftmq.broker.filter;

import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Matches the messages for which a condition is true; false and unknown do not match. Equality ignores spacing, the case of
 * keywords, redundant parentheses, and the order within AND, OR and IN.
 */
final class SqlFilter implements Filter {
    private final Condition condition;
    private final Object normalForm;
    private final int hash;

    private record Unordered(String operator, Set<Object> parts) {}

    private SqlFilter(Condition condition) {
        this.condition = condition;
        this.normalForm = normalForm(condition);
        this.hash = normalForm.hashCode();
    }

    /** A condition that only lists tags becomes a tag filter. */
    static Filter of(Condition condition) {
        Set<String> tags = new LinkedHashSet<>();
        return collectTags(condition, tags) ? TagFilter.of(tags) : new SqlFilter(condition);
    }

    private static boolean collectTags(Condition condition, Set<String> tags) {
        if (condition instanceof Condition.Any any) {
            return any.parts().stream().allMatch(part -> collectTags(part, tags));
        }
        if (normalForm(condition) instanceof Predicate.InTexts in
                && !in.negated()
                && in.property().name().equals(Properties.TAGS)) {
            tags.addAll(in.texts());
            return true;
        }
        return false;
    }

    private static Object normalForm(Condition condition) {
        if (condition instanceof Condition.All all) {
            return unordered("AND", all.parts());
        } else if (condition instanceof Condition.Any any) {
            return unordered("OR", any.parts());
        } else if (condition instanceof Condition.Not not) {
            return List.of("NOT", normalForm(not.part()));
        } else if (condition instanceof Predicate.InNumbers in) {
            return List.of(in.property(), Set.copyOf(in.numbers()), in.negated());
        } else if (condition instanceof Predicate.Compare compare
                && compare.left() instanceof Operand.Property property
                && compare.right() instanceof Operand.Text text) {
            return new Predicate.InTexts(property, Set.of(text.value()), compare.comparison() != Comparison.EQUAL);
        }
        return condition;
    }

    private static Object unordered(String operator, List<Condition> parts) {
        Set<Object> forms = new HashSet<>();
        for (Condition part : parts) {
            Object form = normalForm(part);
            if (form instanceof Unordered nested && nested.operator().equals(operator)) {
                forms.addAll(nested.parts());
            } else {
                forms.add(form);
            }
        }
        return forms.size() == 1 ? forms.iterator().next() : new Unordered(operator, forms);
    }

    @Override
    public boolean matches(Properties message) {
        return condition.test(message) == Truth.TRUE;
    }

    @Override
    public boolean mayMatch(long tagSummary) {
        return condition.mayBeTrue(tagSummary);
    }

    /** Recognizes an added OR and a removed AND. */
    @Override
    public boolean covers(Filter other) {
        if (other instanceof RocketMqSql sql) {
            return sql.isCoveredBy(this);
        }
        return other instanceof SqlFilter filter
                && (parts("OR").containsAll(filter.parts("OR"))
                        || filter.parts("AND").containsAll(parts("AND")));
    }

    @Override
    public boolean requiresValueOf(String property) {
        return requiresValue(condition, new Operand.Property(property));
    }

    private static boolean requiresValue(Condition condition, Operand.Property property) {
        if (condition instanceof Condition.All all) {
            return all.parts().stream().anyMatch(part -> requiresValue(part, property));
        } else if (condition instanceof Condition.Any any) {
            return any.parts().stream().allMatch(part -> requiresValue(part, property));
        } else if (condition instanceof Predicate.InTexts in) {
            return !in.negated() && in.property().equals(property);
        } else if (condition instanceof Predicate.InNumbers in) {
            return !in.negated() && in.property().equals(property);
        } else if (condition instanceof Predicate.Compare test) {
            return equalsConstant(property, test.left(), test.comparison(), test.right());
        }
        return condition instanceof RocketMqPredicate.Compare test
                && equalsConstant(property, test.left(), test.comparison(), test.right());
    }

    private static boolean equalsConstant(
            Operand.Property property, SqlNode left, Comparison comparison, SqlNode right) {
        return comparison == Comparison.EQUAL
                && ((left.equals(property) && isConstant(right)) || (right.equals(property) && isConstant(left)));
    }

    private static boolean isConstant(SqlNode node) {
        return node instanceof Condition.Constant || (node instanceof Operand && !(node instanceof Operand.Property));
    }

    private Set<Object> parts(String operator) {
        return normalForm instanceof Unordered form && form.operator().equals(operator)
                ? form.parts()
                : Set.of(normalForm);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof SqlFilter filter && (filter == this || normalForm.equals(filter.normalForm));
    }

    @Override
    public String normalForm() {
        return "sql:" + text(normalForm);
    }

    /** Sets are sorted, since their order differs between JVMs. */
    private static String text(Object form) {
        if (form instanceof Unordered unordered) {
            return unordered.operator() + text(unordered.parts());
        } else if (form instanceof Predicate.InTexts in) {
            return text(List.of("IN", in.property(), in.texts(), in.negated()));
        } else if (form instanceof Set<?> set) {
            return set.stream().map(SqlFilter::text).sorted().toList().toString();
        } else if (form instanceof List<?> list) {
            return list.stream().map(SqlFilter::text).toList().toString();
        }
        return form.toString().length() + ":" + form;
    }

    @Override
    public int hashCode() {
        return hash;
    }
}
