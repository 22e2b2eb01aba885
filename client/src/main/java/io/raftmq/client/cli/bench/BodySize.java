package io.raftmq.client.cli.bench;

import io.raftmq.client.cli.support.Units;
import picocli.CommandLine.Option;

/** How large the messages of a measurement are: an option of several commands. */
public final class BodySize {
    private static final int MOST = 32 << 20;

    @Option(
            names = "--size",
            defaultValue = "1KiB",
            paramLabel = "SIZE",
            converter = Units.SizeConverter.class,
            description = "Message body size; default 1KiB")
    private long size;

    public int bytes() {
        if (size < Long.BYTES || size > MOST) {
            throw new IllegalArgumentException("--size must be 8 bytes to 32MiB");
        }
        return (int) size;
    }
}
