package io.raftmq.client.doctor;

import io.raftmq.client.Diagnosis.Severity;
import io.raftmq.client.wire.Printable;
import io.raftmq.client.wire.RefusalRows;
import io.raftmq.client.wire.proto.NodeReport;
import io.raftmq.client.wire.proto.RefusalInfo;
import java.util.List;

/** Refusals that clients hide from their applications. */
final class RefusalChecks {

    private static final int MAX_FINDINGS = 10;

    private RefusalChecks() {}

    static void run(List<NodeReport> reports, Findings findings) {
        List<RefusalInfo> rows = RefusalRows.of(reports.stream());
        for (RefusalInfo row : rows.subList(0, Math.min(MAX_FINDINGS, rows.size()))) {
            findings.add(
                    severity(row),
                    Problem.REFUSED.with(),
                    Printable.line(problem(row)),
                    Printable.line(row.getAdvice()) + Findings.see("troubleshooting"));
        }
        if (rows.size() > MAX_FINDINGS) {
            List<String> groups = rows.stream()
                    .skip(MAX_FINDINGS)
                    .map(row -> row.getGroup().isEmpty() ? "(none)" : Printable.line(row.getGroup()))
                    .distinct()
                    .toList();
            findings.add(
                    severity(rows.get(MAX_FINDINGS)),
                    Problem.REFUSED.with(),
                    "more clients were refused, of the groups " + Findings.some(groups),
                    "Run raftmq group describe for each, or read the nodes' logs.");
        }
    }

    private static Severity severity(RefusalInfo row) {
        return row.getTemporary() ? Severity.INFO : Severity.WARNING;
    }

    private static String problem(RefusalInfo row) {
        return row.getProtocol() + " client " + row.getClientId()
                + (row.getGroup().isEmpty() ? "" : " of group " + row.getGroup())
                + (row.getKind().equals("property") ? " used an unsupported property" : " was refused")
                + (row.getTopic().isEmpty() ? "" : " on topic " + row.getTopic()) + " (count " + row.getCount()
                + ", last " + row.getLastAgoMs() / 1_000 + "s ago): " + row.getReason();
    }
}
