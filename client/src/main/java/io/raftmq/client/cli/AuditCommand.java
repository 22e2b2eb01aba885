package io.raftmq.client.cli;

import io.raftmq.client.Audit;
import io.raftmq.client.ProducerAudit;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.cli.support.Shown;
import io.raftmq.client.cli.support.Table;
import io.raftmq.client.ops.LossAudit;
import io.raftmq.client.ops.json.LedgerJson;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The loss audit. */
@Command(
        name = "audit",
        description = {
            "Checks a topic for lost or duplicated messages.",
            "Uses each producer session's sequence numbers. Exits with status 1 if it finds any."
        },
        footer = {"", "Examples:", "  raftmq audit orders", "  raftmq audit orders --follow --every 5s --all"})
final class AuditCommand implements Callable<Integer> {
    private final RootCommand root;

    @Parameters(paramLabel = "TOPIC", description = "Topic name")
    private String topic = "";

    @Option(names = "--follow", description = "Keep checking new messages until interrupted")
    private boolean follow;

    @Option(names = "--every", paramLabel = "DURATION", description = "Check interval with --follow; default 1s")
    private Duration every = Duration.ofSeconds(1);

    @Option(names = "--all", description = "Also list producers with no lost or duplicated messages")
    private boolean all;

    AuditCommand(RootCommand root) {
        this.root = root;
    }

    @Override
    public Integer call() throws InterruptedException {
        try (RaftMqClient client = root.connect()) {
            Audit audit = client.admin().audit(topic);
            List<ProducerAudit> found = audit.catchUp();
            root.print(shown(found, all));
            while (follow) {
                TimeUnit.NANOSECONDS.sleep(every.toNanos());
                List<ProducerAudit> now = audit.catchUp();
                if (!now.equals(found)) {
                    root.print(shown(now, all));
                    found = now;
                }
            }
            return found.stream().allMatch(ProducerAudit::isClean) ? ExitCodes.OK : ExitCodes.FAILED;
        }
    }

    private static Shown shown(List<ProducerAudit> found, boolean all) {
        LossAudit audit = LossAudit.of(found, all);
        List<ProducerAudit> listed = audit.listed();
        Table table = new Table("PARTITION", "PRODUCER", "MESSAGES", "LOST", "TWICE", "NOT QUEUED", "GAPS");
        listed.forEach(each -> table.row(
                each.partition().partition(),
                each.producerId() + "." + each.epoch(),
                each.queued(),
                each.lost(),
                each.repeats(),
                each.unqueued(),
                gaps(each)));
        String summary = "producers=" + audit.producers() + " messages=" + audit.messages() + " lost=" + audit.lost()
                + " twice=" + audit.twice();
        return Shown.of(listed.isEmpty() ? summary : table + "\n" + summary, LedgerJson.LOSS_AUDIT.json(audit));
    }

    private static String gaps(ProducerAudit each) {
        List<String> shown = each.gaps().stream()
                .limit(5)
                .map(gap -> gap.from() + (gap.size() > 1 ? "-" + gap.to() : ""))
                .toList();
        return String.join(" ", shown) + (each.gaps().size() > 5 ? " ..." : "");
    }
}
