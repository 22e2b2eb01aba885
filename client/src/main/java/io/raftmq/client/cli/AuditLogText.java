package io.raftmq.client.cli;

import io.raftmq.client.AuditPage;
import io.raftmq.client.cli.support.Shown;
import io.raftmq.client.cli.support.Table;
import io.raftmq.client.wire.Printable;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Formats the audit log. */
final class AuditLogText {
    private AuditLogText() {}

    static Shown of(AuditPage page) {
        Table table = new Table("TIME", "USER", "ADDRESS", "ACTION", "TARGET");
        List<Map<String, Object>> entries = new ArrayList<>();
        for (AuditPage.Entry entry : page.entries()) {
            table.row(
                    entry.time().truncatedTo(ChronoUnit.SECONDS).toString(),
                    entry.user().isEmpty() ? "-" : entry.user(),
                    entry.address(),
                    entry.action() + (entry.outcomeUnknown() ? " (outcome unknown)" : ""),
                    Printable.line(entry.target()));
            Map<String, Object> json = new LinkedHashMap<>();
            json.put("time", entry.time().toString());
            json.put("node", entry.nodeId());
            json.put("user", entry.user());
            json.put("address", entry.address());
            json.put("clientId", entry.clientId());
            json.put("action", entry.action());
            json.put("target", entry.target());
            json.put("details", entry.details());
            json.put("outcomeUnknown", entry.outcomeUnknown());
            entries.add(json);
        }
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("entries", entries);
        json.put("more", page.more());
        json.put("missingNodes", page.missingNodes());
        return Shown.of(
                (entries.isEmpty() ? "no changes are recorded" : table.toString())
                        + (page.more() ? "\nolder changes exist; raise --limit" : "")
                        + (page.missingNodes().isEmpty()
                                ? ""
                                : "\nincomplete: nodes " + page.missingNodes() + " did not respond"),
                json);
    }
}
