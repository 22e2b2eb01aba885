package io.raftmq.client.cli;

import io.raftmq.client.Compression;
import io.raftmq.client.Message;
import io.raftmq.client.Producer;
import io.raftmq.client.ProducerOptions;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.cli.support.Json;
import io.raftmq.client.cli.support.SendTally;
import io.raftmq.client.cli.support.Shown;
import io.raftmq.client.wire.FilterSlips;
import io.raftmq.client.wire.Printable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Sends lines. */
@Command(
        name = "produce",
        description = {
            "Sends each line of a file as a message.",
            "Each line is sent byte for byte, without its newline; an empty line is an empty message."
        },
        footer = {
            "",
            "Examples:",
            "  raftmq produce --topic orders --file orders.jsonl",
            "  seq 1000 | raftmq produce --topic numbers --file - --partition 0"
        })
final class ProduceCommand implements Callable<Integer> {
    private static final int MAX_LINE_BYTES = 32 << 20;

    private final RootCommand root;

    @Option(names = "--topic", required = true, description = "Topic to send to")
    private String topic = "";

    @Option(
            names = "--file",
            paramLabel = "FILE|-",
            description = "File to send, or - for standard input (the default)")
    private String file = "-";

    @Option(names = "--partition", description = "Partition to send to; default: round-robin over all partitions")
    private int partition = -1;

    @Option(names = "--tag", description = "Tag for every message")
    private @Nullable String tag;

    @Option(
            names = "--message-group",
            description = "FIFO message group for every message; a group uses one partition and is consumed in order")
    private @Nullable String messageGroup;

    @Option(
            names = "--priority",
            description = "Priority from 0 (the default) to 9; within a partition, higher priorities are delivered"
                    + " first")
    private int priority;

    @Option(names = "--ttl", description = "Time to live, counted from arrival, e.g. 90s, 15m or 2h")
    private @Nullable Duration timeToLive;

    @Option(names = "--delay", paramLabel = "DURATION", description = "Delivery delay, e.g. 30s; at most 366d")
    private @Nullable Duration delay;

    @Option(names = "--compression", description = "Compression codec: ${COMPLETION-CANDIDATES}; default NONE")
    private Compression compression = Compression.NONE;

    ProduceCommand(RootCommand root) {
        this.root = root;
    }

    @Override
    public Integer call() throws IOException {
        if (tag != null && FilterSlips.isHardToMatch(tag)) {
            root.warn("tag [" + tag + "] " + FilterSlips.HARD_TO_MATCH);
        }
        SendTally tally = new SendTally();
        ProducerOptions options = ProducerOptions.builder()
                .deliveryTimeout(root.timeout())
                .maxBlock(root.timeout())
                .bufferBytes(128L << 20)
                .maxMessageBytes(MAX_LINE_BYTES)
                .compression(compression)
                .build();
        try (InputStream in = open();
                RaftMqClient client = root.connect();
                Producer producer = client.producer(options)) {
            send(new LineReader(in, MAX_LINE_BYTES), producer, tally);
            producer.flush();
        }
        root.print(Shown.of(
                "sent=" + tally.sent() + " acked=" + tally.acked() + " failed=" + tally.failed(),
                Json.map("sent", tally.sent(), "acked", tally.acked(), "failed", tally.failed())));
        Throwable failure = tally.firstFailure();
        if (failure != null) {
            root.progress().println("raftmq: first failure: " + Printable.line(failure.getMessage()));
            return ExitCodes.of(failure);
        }
        return ExitCodes.OK;
    }

    private InputStream open() throws IOException {
        return file.equals("-") ? root.in() : Files.newInputStream(Path.of(file));
    }

    /** Ends early when a send has failed: what follows would most likely fail too, or leave a hole behind. */
    private void send(LineReader lines, Producer producer, SendTally tally) throws IOException {
        byte[] line = lines.next();
        while (line != null && tally.failed() == 0) {
            Message.Builder message = Message.builder(topic)
                    .body(line)
                    .partition(partition)
                    .tag(tag)
                    .messageGroup(messageGroup)
                    .priority(priority)
                    .timeToLive(timeToLive);
            if (delay != null) {
                message.delay(delay);
            }
            tally.add(producer.sendAsync(message.build()));
            line = lines.next();
        }
    }
}
