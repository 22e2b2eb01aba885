package io.raftmq.client.cli;

import io.raftmq.client.cli.support.Shown;
import io.raftmq.client.ops.json.Json;
import io.raftmq.client.wire.Build;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.IVersionProvider;

/** The tool's own version, also for {@code --version}. */
@Command(name = "version", description = "Shows this tool's version; 'cluster describe' shows the nodes' versions.")
final class VersionCommand implements Callable<Integer> {
    private final RootCommand root;

    VersionCommand(RootCommand root) {
        this.root = root;
    }

    @Override
    public Integer call() {
        root.print(Shown.of(line(), Json.map("version", Build.CURRENT.fullVersion())));
        return ExitCodes.OK;
    }

    private static String line() {
        return "raftmq " + Build.CURRENT.fullVersion();
    }

    static final class Provider implements IVersionProvider {
        @Override
        public String[] getVersion() {
            return new String[] {line()};
        }
    }
}
