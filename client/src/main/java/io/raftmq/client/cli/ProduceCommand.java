package io.raftmq.client.cli;

import io.raftmq.client.Compression;
import io.raftmq.client.Message;
import io.raftmq.client.Producer;
import io.raftmq.client.ProducerOptions;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.wire.FilterSlips;
import io.raftmq.client.wire.text.Counts;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Sends lines. */
@Command(
        name = "produce",
        description = {
            "Sends each BODY argument, or each line of a file, as a message.",
            "A line is sent byte for byte, without its newline; an empty line is an empty message."
        },
        footer = {
            "",
            "Examples:",
            "  raftmq produce orders 'hello' --key order-17 --property region=eu --print-ids",
            "  raftmq produce orders --file orders.jsonl",
            "  raftmq produce invoices --file invoice.pdf --whole",
            "  raftmq consume orders --json --idle-exit 2s | raftmq produce copy --from-json",
            "  seq 1000 | raftmq produce --topic numbers --partition 0"
        })
final class ProduceCommand implements Callable<Integer> {
    private final RootCommand root;

    @Parameters(
            paramLabel = "TOPIC [BODY]",
            description = "Topic to send to, unless --topic is given, and the message bodies")
    private List<String> arguments = new ArrayList<>();

    @Option(
            names = {"-t", "--topic"},
            paramLabel = "TOPIC",
            description = "Alternative to the TOPIC argument")
    private @Nullable String topicOption;

    @Option(names = "--body", paramLabel = "BODY", description = "Alternative to a BODY argument; repeatable")
    private List<String> bodyOptions = new ArrayList<>();

    @Option(
            names = {"-f", "--file"},
            paramLabel = "FILE|-",
            description = "File to send, or - for standard input (the default)")
    private @Nullable String file;

    @Option(names = "--whole", description = "Send the whole file as one message")
    private boolean whole;

    @Option(
            names = "--text",
            description = "Treat the file as text: remove a byte order mark, convert UTF-16 to UTF-8, and split"
                    + " lines at CRLF and CR too")
    private boolean text;

    @Option(
            names = "--from-json",
            description =
                    "Read messages as 'consume --json' prints them, with their keys, tag, message group and properties")
    private boolean fromJson;

    @Option(
            names = "--keep-partition",
            description = "With --from-json, send each message to the partition number that it had")
    private boolean keepPartition;

    @Option(
            names = "--print-ids",
            description = "Print each message's id, partition and offset when it is acknowledged")
    private boolean printIds;

    @Option(
            names = {"-p", "--partition"},
            paramLabel = "N",
            description = "Partition to send to; default: round-robin over all partitions")
    private int partition = -1;

    @Option(
            names = {"-k", "--key"},
            paramLabel = "KEY",
            description = "Lookup key for every message; repeatable")
    private List<String> keys = new ArrayList<>();

    @Option(
            names = "--partition-key",
            paramLabel = "KEY",
            description = "Messages with the same partition key go to the same partition")
    private @Nullable String partitionKey;

    @Option(
            names = {"-H", "--property"},
            paramLabel = "NAME=VALUE",
            description = "Property for every message; repeatable")
    private Map<String, String> properties = new LinkedHashMap<>();

    @Option(names = "--unique-id", paramLabel = "ID", description = "Unique id of a single message, for lookups")
    private @Nullable String uniqueId;

    @Option(
            names = "--dedupe-key",
            paramLabel = "KEY",
            description = "Dedupe key of a single message; a repeat within the topic's dedupe window is not stored")
    private @Nullable String dedupeKey;

    @Option(
            names = "--timer-key",
            paramLabel = "KEY",
            description = "Timer key of a single delayed message, which replaces the topic's pending one with that key")
    private @Nullable String timerKey;

    @Option(names = "--tag", description = "Tag for every message")
    private @Nullable String tag;

    @Option(
            names = "--message-group",
            description = "FIFO message group for every message; a group uses one partition and is consumed in order")
    private @Nullable String messageGroup;

    @Option(
            names = "--lite-topic",
            paramLabel = "NAME",
            description = "Lite topic for every message, in a topic with --lite")
    private @Nullable String liteTopic;

    @Option(
            names = "--priority",
            description = "Priority from 0 (the default) to 9; within a partition, higher priorities are delivered"
                    + " first")
    private @Nullable Integer priority;

    @Option(names = "--ttl", description = "Time to live, counted from arrival, e.g. 90s, 15m or 2h")
    private @Nullable Duration timeToLive;

    @Option(names = "--delay", paramLabel = "DURATION", description = "Delivery delay, e.g. 30s; at most 366d")
    private @Nullable Duration delay;

    @Option(names = "--deliver-at", paramLabel = "TIME", description = "Delivery time, e.g. 2026-01-31T12:00:00Z")
    private @Nullable String deliverAt;

    @Option(names = "--delay-level", paramLabel = "N", description = "RocketMQ delay level, 1 (1s) to 18 (2h)")
    private @Nullable Integer delayLevel;

    @Option(names = "--compression", description = "Compression codec: ${COMPLETION-CANDIDATES}; default NONE")
    private Compression compression = Compression.NONE;

    ProduceCommand(RootCommand root) {
        this.root = root;
    }

    @Override
    public Integer call() throws IOException {
        List<String> bodies = new ArrayList<>(arguments);
        if (topicOption == null && bodies.isEmpty()) {
            throw new IllegalArgumentException("name a topic, as in 'raftmq produce orders'");
        }
        String topic = topicOption != null ? topicOption : bodies.remove(0);
        bodies.addAll(bodyOptions);
        checkOptions(!bodies.isEmpty());
        Instant due = deliverAt == null ? null : Positions.time(root, deliverAt);
        var unused = withOptions(Message.builder(topic), due); // refuses invalid options before any input is read
        ProducerOptions options = ProducerOptions.builder()
                .deliveryTimeout(root.timeout())
                .maxBlock(root.timeout())
                .bufferBytes(128L << 20)
                .maxMessageBytes(ProduceInput.MAX_BYTES)
                .compression(compression)
                .build();
        boolean isTyped =
                bodies.isEmpty() && readsStandardInput() && root.terminal().in();
        ProduceRun run = new ProduceRun(root, printIds);
        try (var unusedHook = new OnInterrupt(run::interrupt);
                InputStream in = open();
                RaftMqClient client = root.connect();
                Producer producer = client.producer(options)) {
            run.send(
                    fromJson
                            ? source(new JsonMessages(in, topic, keepPartition), due)
                            : source(input(bodies, in), topic, due),
                    producer,
                    root.terminal().err() && !isTyped && !printIds);
        }
        if (fromJson && run.duplicates() > 0) {
            root.warn("the topic already had the dedupe key of " + Counts.of(run.duplicates(), "message")
                    + ", which it did not store again");
        }
        return run.finish();
    }

    private void checkOptions(boolean hasBodies) {
        if (hasBodies && (file != null || whole)) {
            throw new IllegalArgumentException("give either message bodies or a file, not both");
        }
        if (fromJson && (hasBodies || whole || uniqueId != null || dedupeKey != null || timerKey != null)) {
            throw new IllegalArgumentException(
                    "--from-json cannot be used with message bodies, --whole, --unique-id, --dedupe-key or --timer-key");
        }
        if (keepPartition && (!fromJson || partition != -1 || partitionKey != null)) {
            throw new IllegalArgumentException(
                    "--keep-partition needs --from-json, and excludes --partition and --partition-key");
        }
        if (Stream.of(delay, deliverAt, delayLevel).filter(Objects::nonNull).count() > 1) {
            throw new IllegalArgumentException("use only one of --delay, --deliver-at and --delay-level");
        }
        if (delay != null && delay.isNegative()) {
            throw new IllegalArgumentException("--delay needs a duration such as 30s; omit it for no delay");
        }
        if (tag != null && FilterSlips.isHardToMatch(tag)) {
            root.warn("tag [" + tag + "] " + FilterSlips.HARD_TO_MATCH);
        }
    }

    private boolean readsStandardInput() {
        return file == null || file.equals("-");
    }

    private InputStream open() throws IOException {
        if (file == null || readsStandardInput()) {
            return root.in();
        }
        if (Files.isDirectory(Path.of(file))) {
            throw new IOException(file + ": is a directory");
        }
        return Files.newInputStream(Path.of(file));
    }

    private ProduceInput input(List<String> bodies, InputStream in) throws IOException {
        ProduceInput input;
        if (!bodies.isEmpty()) {
            input = ProduceInput.of(bodies.stream()
                    .map(body -> body.getBytes(StandardCharsets.UTF_8))
                    .toList());
        } else {
            input = whole ? ProduceInput.whole(in, text) : ProduceInput.lines(in, text, root::warn);
        }
        if (uniqueId == null && dedupeKey == null && timerKey == null) {
            return input;
        }
        // Under one dedupe key or timer key, all messages but one would be dropped.
        byte[] only = input.next();
        if (only != null && input.next() != null) {
            throw new IllegalArgumentException(
                    "--unique-id, --dedupe-key and --timer-key identify one message, but the input has several; nothing was sent");
        }
        return ProduceInput.of(only == null ? List.of() : List.of(only));
    }

    private ProduceRun.Source source(ProduceInput bodies, String topic, @Nullable Instant due) {
        return () -> {
            byte[] body = bodies.next();
            return body == null ? null : withOptions(Message.builder(topic).body(body), due);
        };
    }

    private ProduceRun.Source source(JsonMessages messages, @Nullable Instant due) {
        return new ProduceRun.Source() {
            @Override
            public @Nullable Message next() throws IOException {
                Message.Builder message = messages.next();
                return message == null ? null : withOptions(message, due);
            }

            @Override
            public long line(long number) {
                return messages.line();
            }
        };
    }

    /** An option replaces what the message has, except that keys are added. */
    private Message withOptions(Message.Builder message, @Nullable Instant due) {
        message.partitionKey(partitionKey).timeToLive(timeToLive);
        Optional.ofNullable(due).ifPresent(message::deliverAt);
        if (!keepPartition) {
            message.partition(partition);
        }
        Optional.ofNullable(tag).ifPresent(message::tag);
        Optional.ofNullable(uniqueId).ifPresent(message::uniqueId);
        Optional.ofNullable(messageGroup).ifPresent(message::messageGroup);
        Optional.ofNullable(liteTopic).ifPresent(message::liteTopic);
        Optional.ofNullable(priority).ifPresent(message::priority);
        keys.forEach(message::key);
        properties.forEach(message::property);
        Optional.ofNullable(timerKey).ifPresent(message::timerKey);
        if (dedupeKey != null) {
            message.dedupeKey(dedupeKey);
        }
        if (delay != null) {
            message.delay(delay);
        } else if (delayLevel != null) {
            message.delayLevel(delayLevel);
        }
        return message.build();
    }
}
