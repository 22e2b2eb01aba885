package io.raftmq.client.doctor;

import io.raftmq.client.Diagnosis.Severity;
import io.raftmq.client.wire.Printable;
import io.raftmq.client.wire.proto.BacklogExcess;
import io.raftmq.client.wire.proto.NodeReport;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Topics that refuse sends because a group exceeds their backlog limit. */
public final class BacklogChecks {
    private BacklogChecks() {}

    /** One for each topic and group, the greatest lag first. */
    public static List<BacklogExcess> excesses(Stream<NodeReport> reports) {
        Map<List<String>, BacklogExcess> distinct = new LinkedHashMap<>();
        reports.flatMap(report -> report.getBacklogExcessesList().stream())
                .sorted(Comparator.comparingLong(BacklogExcess::getLag).reversed())
                .forEachOrdered(each -> distinct.putIfAbsent(List.of(each.getTopic(), each.getGroup()), each));
        return List.copyOf(distinct.values());
    }

    static void run(List<NodeReport> reports, Findings findings) {
        for (BacklogExcess excess : excesses(reports.stream())) {
            findings.add(
                    Severity.WARNING,
                    Problem.BACKLOG.with(),
                    Printable.line(
                            "topic " + excess.getTopic() + " refuses sends: group " + excess.getGroup() + " lags by "
                                    + excess.getLag() + " messages, and the backlog limit is " + excess.getLimit()),
                    "Start, resume or add consumers, or raise the limit with raftmq topic alter --backlog-limit. See docs/semantics/backlog.md.");
        }
    }
}
