package io.raftmq.client.cli;

import io.raftmq.client.ClaimKey;
import io.raftmq.client.ClaimResult;
import io.raftmq.client.ClaimStatus;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.cli.support.Shown;
import io.raftmq.client.cli.support.Units;
import io.raftmq.client.ops.GroupOps;
import io.raftmq.client.ops.Syntax;
import io.raftmq.client.ops.json.GroupJson;
import io.raftmq.client.wire.Printable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Claims on keys. */
@Command(
        name = "claim",
        description =
                "Shows and releases idempotency claims, which record that a key is being processed or is" + " done.",
        footer = {
            "",
            "Examples:",
            "  raftmq claim show order-17 --topic orders --group billing",
            "  raftmq claim release order-17 --topic orders --group billing"
        })
final class ClaimCommand {
    private final RootCommand root;

    ClaimCommand(RootCommand root) {
        this.root = root;
    }

    @Command(description = "Shows the status of a key's claim.")
    int show(
            @Parameters(paramLabel = "KEY", description = "Claim key") String key,
            @Option(names = "--topic", paramLabel = "TOPIC", required = true, description = "Topic name") String topic,
            @Option(names = "--group", paramLabel = "GROUP", required = true, description = "Consumer group")
                    String group) {
        try (RaftMqClient client = root.connect()) {
            root.print(shown(client.claims().look(new ClaimKey(topic, group, key))));
        }
        return ExitCodes.OK;
    }

    @Command(
            description = "Releases a key so that its message can be processed again. The current holder loses its"
                    + " claim.")
    int release(
            @Parameters(paramLabel = "KEY", description = "Claim key") String key,
            @Option(names = "--topic", paramLabel = "TOPIC", required = true, description = "Topic name") String topic,
            @Option(names = "--group", paramLabel = "GROUP", required = true, description = "Consumer group")
                    String group) {
        try (RaftMqClient client = root.connect()) {
            ClaimResult found = GroupOps.releaseClaim(client.claims(), new ClaimKey(topic, group, key));
            root.print(Shown.of("key " + Printable.line(key) + " is free", GroupJson.RELEASED.json(found)));
        }
        return ExitCodes.OK;
    }

    private static Shown shown(ClaimResult found) {
        String status = Syntax.words(found.status());
        String text = found.status() == ClaimStatus.FREE
                ? status
                : status + ", token " + found.token() + ", for " + Units.text(found.left()) + " more";
        return Shown.of(text, GroupJson.CLAIM.json(found));
    }
}
