package io.raftmq.client.doctor;

import static io.raftmq.client.Diagnosis.Severity.WARNING;

import io.raftmq.client.wire.Printable;
import io.raftmq.client.wire.proto.LimitUse;
import io.raftmq.client.wire.proto.NodeReport;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Limits that are nearly reached. */
final class LimitChecks {
    private static final int WARNING_PERCENT = 80;

    private LimitChecks() {}

    static void run(List<NodeReport> reports, Findings findings) {
        // Several nodes may report the same cluster, group or address.
        Map<List<String>, LimitUse> named = new LinkedHashMap<>();
        for (NodeReport report : reports) {
            for (LimitUse use : report.getLimitsList()) {
                if (percent(use) < WARNING_PERCENT) {
                    continue;
                }
                if (use.getSubject().isEmpty()) {
                    Problem problem = use.getLimit().equals("replicas") ? Problem.REPLICA_LIMIT : Problem.NODE_LIMIT;
                    findings.add(
                            WARNING,
                            problem.with(use.getUsed(), use.getMax(), use.getLimit()),
                            report.getNodeId(),
                            predicate(use),
                            advice(use));
                } else {
                    named.merge(
                            List.of(use.getLimit(), use.getSubject()), use, (a, b) -> percent(a) >= percent(b) ? a : b);
                }
            }
        }
        for (LimitUse use : named.values()) {
            findings.add(
                    WARNING,
                    Problem.LIMIT.with(use.getSubject(), use.getUsed(), use.getMax(), use.getLimit()),
                    Printable.line(use.getSubject()) + " " + predicate(use),
                    advice(use));
        }
    }

    private static double percent(LimitUse use) {
        return use.getMax() > 0 ? use.getUsed() * 100.0 / use.getMax() : 0;
    }

    private static String predicate(LimitUse use) {
        return Printable.line("has " + use.getUsed() + " of at most " + use.getMax() + " " + use.getUnit() + " (limit "
                + use.getLimit() + ")");
    }

    private static String advice(LimitUse use) {
        return Printable.line(use.getAdvice()) + " See docs/reference/limits.md.";
    }
}
