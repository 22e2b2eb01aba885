package io.raftmq.client.cli;

import io.raftmq.client.cli.backup.Transfer;
import io.raftmq.client.cli.support.Units;
import picocli.CommandLine.Option;

/** How fast a backup is written or read. */
final class TransferOptions {
    @Option(
            names = "--rate",
            paramLabel = "SIZE",
            converter = Units.SizeConverter.class,
            description = "Limit in bytes/s, or 'none'. Default: 64MiB")
    private long rate = 64 << 20;

    /** Progress goes to standard error, unless a program expects JSON there. */
    Transfer start(RootCommand root) {
        return new Transfer(rate, !root.json() || root.terminal().err() ? root.progress()::println : line -> {});
    }
}
