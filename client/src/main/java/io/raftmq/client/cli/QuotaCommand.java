package io.raftmq.client.cli;

import io.raftmq.client.Admin;
import io.raftmq.client.Quota;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.cli.support.Json;
import io.raftmq.client.cli.support.Shown;
import io.raftmq.client.cli.support.Table;
import io.raftmq.client.cli.support.Units;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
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
            @Option(names = "--send-messages", paramLabel = "N", description = "Send limit in msg/s") @Nullable
                    Long sendMessages,
            @Option(
                            names = "--send-bytes",
                            paramLabel = "SIZE",
                            converter = Units.SizeConverter.class,
                            description = "Send limit in bytes/s")
                    @Nullable
                    Long sendBytes,
            @Option(names = "--receive-messages", paramLabel = "N", description = "Receive limit in msg/s") @Nullable
                    Long receiveMessages,
            @Option(
                            names = "--receive-bytes",
                            paramLabel = "SIZE",
                            converter = Units.SizeConverter.class,
                            description = "Receive limit in bytes/s")
                    @Nullable
                    Long receiveBytes) {
        if ((sendMessages != null && sendMessages < 0) || (receiveMessages != null && receiveMessages < 0)) {
            throw new IllegalArgumentException("a rate must not be negative; omit it for no limit");
        }
        Quota quota = new Quota(
                kind, name, limit(sendMessages), limit(sendBytes), limit(receiveMessages), limit(receiveBytes));
        try (RaftMqClient client = root.connect()) {
            client.admin().setQuota(quota);
            if (!name.equals(Quota.EACH) && isUnknown(client.admin(), kind, name)) {
                root.warn("there is no " + text(kind) + " " + name + " yet; the quota applies once there is");
            }
            root.print(shown(List.of(quota)));
        }
        return ExitCodes.OK;
    }

    @Command(description = "Lists all quotas.")
    int list() {
        try (RaftMqClient client = root.connect()) {
            root.print(shown(client.admin().listQuotas()));
        }
        return ExitCodes.OK;
    }

    @Command(description = "Deletes a quota.")
    int delete(
            @Parameters(paramLabel = "KIND", description = "${COMPLETION-CANDIDATES}") Quota.Kind kind,
            @Parameters(paramLabel = "NAME", description = "Topic, group or client name, or '*'") String name) {
        try (RaftMqClient client = root.connect()) {
            client.admin().deleteQuota(kind, name);
            root.print(Shown.of("deleted the quota of " + text(kind) + " " + name, Json.map("deleted", name)));
        }
        return ExitCodes.OK;
    }

    private static boolean isUnknown(Admin admin, Quota.Kind kind, String name) {
        return (kind == Quota.Kind.TOPIC && admin.describeTopic(name).isEmpty())
                || (kind == Quota.Kind.GROUP && admin.describeGroup(name).isEmpty());
    }

    static Shown shown(List<Quota> quotas) {
        Table table = new Table("KIND", "NAME", "SEND MSG/S", "SEND B/S", "RECEIVE MSG/S", "RECEIVE B/S");
        quotas.forEach(quota -> table.row(
                text(quota.kind()),
                quota.name(),
                text(quota.sendMessages()),
                text(quota.sendBytes()),
                text(quota.receiveMessages()),
                text(quota.receiveBytes())));
        return Shown.of(
                table.toString(),
                quotas.stream()
                        .map(quota -> Json.map(
                                "kind", text(quota.kind()),
                                "name", quota.name(),
                                "sendMessages", quota.sendMessages(),
                                "sendBytes", quota.sendBytes(),
                                "receiveMessages", quota.receiveMessages(),
                                "receiveBytes", quota.receiveBytes()))
                        .toList());
    }

    /** What is not given, and "none", is without limit. */
    private static long limit(@Nullable Long value) {
        return value == null ? 0 : Math.max(0, value);
    }

    private static String text(long limit) {
        return limit == 0 ? "-" : Long.toString(limit);
    }

    private static String text(Quota.Kind kind) {
        return kind.name().toLowerCase(Locale.ROOT);
    }
}
