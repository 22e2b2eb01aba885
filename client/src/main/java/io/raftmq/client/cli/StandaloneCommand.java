package io.raftmq.client.cli;

import java.util.concurrent.Callable;
import picocli.CommandLine.Command;

/** Named for {@code raftmq help}, as {@link ServerCommand} is. */
@Command(name = "standalone", description = "Runs a single-node cluster; needs no configuration.")
final class StandaloneCommand implements Callable<Integer> {
    @Override
    public Integer call() {
        throw new IllegalArgumentException("the client jar cannot run a node; use bin/raftmq from the release archive");
    }
}
