package io.raftmq.client.doctor;

import io.raftmq.client.Diagnosis.Finding;
import io.raftmq.client.Diagnosis.Severity;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;

/** Collects findings. */
final class Findings {
    private static final int MAX_NAMED = 5;

    private final List<Found> found = new ArrayList<>();

    void add(Severity severity, Problem.Case what, String problem, String advice) {
        found.add(new Found(what, new Finding(severity, what.problem().check(), -1, problem, advice)));
    }

    /** @param predicate continues "node N" */
    void add(Severity severity, Problem.Case what, int node, String predicate, String advice) {
        found.add(new Found(
                what, new Finding(severity, what.problem().check(), node, "node " + node + " " + predicate, advice)));
    }

    List<Found> mostSevereFirst() {
        return found.stream()
                .sorted(Comparator.comparing((Found each) -> each.finding().severity())
                        .reversed())
                .toList();
    }

    /** The first few names, and how many more there are. */
    static String some(Collection<?> names) {
        return names.stream().limit(MAX_NAMED).map(String::valueOf).collect(Collectors.joining(", "))
                + (names.size() > MAX_NAMED ? " and " + (names.size() - MAX_NAMED) + " more" : "");
    }

    static String see(String page) {
        return " See docs/operations/" + page + ".md.";
    }
}
