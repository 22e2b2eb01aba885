package io.raftmq.client.doctor;

import io.raftmq.client.Diagnosis.Severity;
import io.raftmq.client.wire.proto.NodeReport;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Lists what the newest release's defaults would change. */
final class DefaultsChecks {
    private DefaultsChecks() {}

    static void run(List<NodeReport> reports, Findings findings) {
        Map<List<String>, List<NodeReport>> byChanges = reports.stream()
                .filter(report -> report.getDefaultChangesCount() > 0)
                .collect(Collectors.groupingBy(
                        NodeReport::getDefaultChangesList, LinkedHashMap::new, Collectors.toList()));
        byChanges.forEach((changes, alike) -> {
            NodeReport first = alike.get(0);
            String where = alike.size() == reports.size()
                    ? ""
                    : " on nodes " + alike.stream().map(NodeReport::getNodeId).toList();
            findings.add(
                    Severity.INFO,
                    Problem.DEFAULTS.with(first.getDefaultsRelease(), first.getNewestRelease()),
                    "the cluster keeps the defaults of " + first.getDefaultsRelease() + where + ". With those of "
                            + first.getNewestRelease() + ": " + String.join("; ", changes),
                    "If your programs allow that, run raftmq config set defaults.release=" + first.getNewestRelease()
                            + ". A group can choose with raftmq group alter --defaults." + Findings.see("upgrades"));
        });
    }
}
