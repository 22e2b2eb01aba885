package io.raftmq.client.doctor;

import io.raftmq.client.Diagnosis.Severity;
import io.raftmq.client.wire.Printable;
import io.raftmq.client.wire.proto.NodeReport;
import java.util.List;
import java.util.stream.Stream;

/** Groups that are paused, or stuck on a message. */
final class GroupChecks {
    private static final int STUCK_MINUTES = 15;

    private GroupChecks() {}

    static void run(List<NodeReport> reports, long nowMs, Findings findings) {
        List<String> paused = names(reports.stream().flatMap(report -> report.getPausedGroupsList().stream()));
        if (!paused.isEmpty()) {
            findings.add(
                    Severity.INFO,
                    Problem.PAUSED.with(),
                    "paused groups receive nothing, while retention continues: " + Findings.some(paused),
                    "End a pause with raftmq group resume." + Findings.see("pause"));
        }
        List<String> stuck = names(reports.stream()
                .flatMap(report -> report.getPartitionsList().stream())
                .flatMap(partition -> partition.getGroupsList().stream())
                .filter(group -> group.getHeldSinceMs() > 0 && nowMs - group.getHeldSinceMs() > STUCK_MINUTES * 60_000L)
                .map(group -> group.getGroup()));
        if (!stuck.isEmpty()) {
            findings.add(
                    Severity.WARNING,
                    Problem.STUCK.with(),
                    "consumers have held a message for over " + STUCK_MINUTES + " minutes, in the groups "
                            + Findings.some(stuck),
                    "raftmq group current names the client and the message." + Findings.see("on-call"));
        }
    }

    private static List<String> names(Stream<String> groups) {
        return groups.distinct().sorted().map(Printable::line).toList();
    }
}
