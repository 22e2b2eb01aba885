package io.raftmq.client.cli;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Unmatched;

/** Named for {@code raftmq help}: the start script hands this verb to the broker, which is not on a client's class path. */
@Command(
        name = "dump",
        description = "Prints the messages and group progress in a stopped node's data directory.",
        footer = {"", "Example: raftmq dump --dir /var/lib/raftmq --topic orders"})
final class DumpCommand implements Callable<Integer> {
    @Unmatched
    private final List<String> forTheBroker = new ArrayList<>();

    @Override
    public Integer call() {
        throw new IllegalArgumentException("the client jar cannot run 'dump " + String.join(" ", forTheBroker)
                + "'; use bin/raftmq from the release archive");
    }
}
