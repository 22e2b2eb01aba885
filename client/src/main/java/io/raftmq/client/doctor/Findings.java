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

    private final List<Finding> found = new ArrayList<>();

    void add(Severity severity, String check, String problem, String advice) {
        found.add(new Finding(severity, check, -1, problem, advice));
    }

    /** @param predicate continues "node N" */
    void add(Severity severity, String check, int node, String predicate, String advice) {
        found.add(new Finding(severity, check, node, "node " + node + " " + predicate, advice));
    }

    List<Finding> mostSevereFirst() {
        return found.stream()
                .sorted(Comparator.comparing(Finding::severity).reversed())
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
