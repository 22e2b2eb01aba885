package io.raftmq.client.cli;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Unmatched;

/** Named for {@code raftmq help}: the start script hands this verb to the broker, which is not on a client's class path. */
@Command(
        name = "recover",
        description = "Continues a cluster that has lost a majority, on its stopped survivors. Options: --config FILE,"
                + " --lost-nodes IDS, --confirm, --allow-empty, --wait, --report, --json.",
        footer = {"", "Example: raftmq recover --config /etc/raftmq/node.properties --lost-nodes 2,3"})
final class RecoverCommand implements Callable<Integer> {
    @Unmatched
    private final List<String> forTheBroker = new ArrayList<>();

    @Override
    public Integer call() {
        throw new IllegalArgumentException("the client jar cannot run 'recover " + String.join(" ", forTheBroker)
                + "'; use bin/raftmq from the release archive");
    }
}
