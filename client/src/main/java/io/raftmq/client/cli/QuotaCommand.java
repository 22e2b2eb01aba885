package io.raftmq.client.cli;

import io.raftmq.client.Admin;
import io.raftmq.client.Quota;
import io.raftmq.client.cli.support.Shown;
import io.raftmq.client.cli.support.Table;
import io.raftmq.client.cli.support.Units;
import io.raftmq.client.ops.Syntax;
import io.raftmq.client.ops.json.AccessJson;
import io.raftmq.client.ops.json.ResultJson;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Quotas. */
@Command(
        name = "quota",
        description = "Manages cluster-wide send and receive rate limits for topics, groups and clients.",
        footer = {
            "",
            "Examples:",
            "  raftmq quota set topic orders --send-bytes 10MiB",
            "  raftmq quota set client '*' --send-messages 5000 --receive-messages 5000",
            "  raftmq quota list",
            "  raftmq quota delete topic orders"
        })
final class QuotaCommand {
    private final RootCommand root;

    QuotaCommand(RootCommand root) {
        this.root = root;
    }

    @Command(description = "Sets a quota, replacing any existing one. Omitted rates are unlimited.")
    int set(
            @Parameters(paramLabel = "KIND", description = "${COMPLETION-CANDIDATES}") Quota.Kind kind,
            @Parameters(
                            paramLabel = "NAME",
                            description = "Topic, group or client name, or '*' for each one without its own quota")
                    String name,
            @Option(names = "--send-messages", paramLabel = "N", description = "Send limit in msg/s") long sendMessages,
            @Option(
                            names = "--send-bytes",
                            paramLabel = "SIZE",
                            converter = Units.RateConverter.class,
                            description = "Send limit in bytes/s")
                    long sendBytes,
            @Option(names = "--receive-messages", paramLabel = "N", description = "Receive limit in msg/s")
                    long receiveMessages,
            @Option(
                            names = "--receive-bytes",
                            paramLabel = "SIZE",
                            converter = Units.RateConverter.class,
                            description = "Receive limit in bytes/s")
                    long receiveBytes) {
        if (sendMessages < 0 || receiveMessages < 0) {
            throw new IllegalArgumentException("a rate must not be negative; omit it for no limit");
        }
        Quota quota = new Quota(kind, name, sendMessages, sendBytes, receiveMessages, receiveBytes);
        return root.show(admin -> {
            admin.setQuota(quota);
            if (!name.equals(Quota.EACH) && isUnknown(admin, kind, name)) {
                root.warn("there is no " + Syntax.words(kind) + " " + name + " yet; the quota applies once there is");
            }
            return shown(List.of(quota));
        });
    }

    @Command(description = "Lists all quotas.")
    int list() {
        return root.show(admin -> shown(admin.listQuotas()));
    }

    @Command(description = "Deletes a quota.")
    int delete(
            @Parameters(paramLabel = "KIND", description = "${COMPLETION-CANDIDATES}") Quota.Kind kind,
            @Parameters(paramLabel = "NAME", description = "Topic, group or client name, or '*'") String name) {
        return root.show(admin -> {
            admin.deleteQuota(kind, name);
            return Shown.of("deleted the quota of " + Syntax.words(kind) + " " + name, ResultJson.DELETED.json(name));
        });
    }

    private static boolean isUnknown(Admin admin, Quota.Kind kind, String name) {
        return (kind == Quota.Kind.TOPIC && admin.describeTopic(name).isEmpty())
                || (kind == Quota.Kind.GROUP && admin.describeGroup(name).isEmpty());
    }

    private static Shown shown(List<Quota> quotas) {
        Table table = new Table("KIND", "NAME", "SEND MSG/S", "SEND B/S", "RECEIVE MSG/S", "RECEIVE B/S");
        quotas.forEach(quota -> table.row(
                Syntax.words(quota.kind()),
                quota.name(),
                text(quota.sendMessages()),
                text(quota.sendBytes()),
                text(quota.receiveMessages()),
                text(quota.receiveBytes())));
        return Shown.of(table.toString(), AccessJson.QUOTA.jsonArray(quotas));
    }

    private static String text(long limit) {
        return limit == 0 ? "-" : Long.toString(limit);
    }
}
