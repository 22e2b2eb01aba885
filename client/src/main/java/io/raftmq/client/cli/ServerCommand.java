package io.raftmq.client.cli;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Unmatched;

/** Named for {@code raftmq help}: the start script hands this verb to the broker, which is not on a client's class path. */
@Command(
        name = "server",
        description = "Runs a cluster node. Options: --config FILE, --check-config.",
        footer = {"", "Example: raftmq server --config /etc/raftmq/node.properties"})
final class ServerCommand implements Callable<Integer> {
    @Unmatched
    private final List<String> forTheBroker = new ArrayList<>();

    @Override
    public Integer call() {
        throw new IllegalArgumentException("the client jar cannot run 'server " + String.join(" ", forTheBroker)
                + "'; use bin/raftmq from the release archive");
    }
}
