package io.raftmq.client.cli;

import io.raftmq.client.Compression;
import io.raftmq.client.FailureCode;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.RaftMqException;
import io.raftmq.client.TopicSettings;
import io.raftmq.client.cli.bench.BenchClaims;
import io.raftmq.client.cli.bench.BenchConsume;
import io.raftmq.client.cli.bench.BenchFifo;
import io.raftmq.client.cli.bench.BenchLatency;
import io.raftmq.client.cli.bench.BenchProduce;
import io.raftmq.client.cli.bench.BenchRetries;
import io.raftmq.client.cli.bench.BenchTimers;
import io.raftmq.client.cli.bench.BenchTransactions;
import io.raftmq.client.cli.bench.BodySize;
import io.raftmq.client.cli.bench.Pace;
import io.raftmq.client.cli.bench.Progress;
import io.raftmq.client.cli.support.Leaders;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Measures. */
@Command(
        name = "bench",
        description = "Benchmarks the cluster. Progress goes to standard error, the result to standard output.",
        footer = {
            "",
            "Examples:",
            "  raftmq bench produce --messages 1000000 --size 1024 --partitions 8",
            "  raftmq bench consume --messages 1000000",
            "  raftmq bench latency --rate 1000 --duration 30s",
            "  raftmq bench timers --rate 10000 --pending 1000000",
            "  raftmq bench retries --delay 500ms"
        })
final class BenchCommand {
    private static final String TOPIC_DOC = "Topic, created if it does not exist; default bench";
    private static final String PARTITIONS_DOC = "Partition count if the topic is created; default 8";
    private static final String ONE_PARTITION_DOC = "Partition count if the topic is created; default 1";
    private static final Duration LONGEST = Duration.ofMinutes(5);

    private final RootCommand root;

    BenchCommand(RootCommand root) {
        this.root = root;
    }

    @Command(description = "Measures send throughput and latency, at full speed or at --rate.")
    int produce(
            @Option(names = "--topic", paramLabel = "TOPIC", defaultValue = "bench", description = TOPIC_DOC)
                    String topic,
            @Option(names = "--partitions", paramLabel = "N", defaultValue = "8", description = PARTITIONS_DOC)
                    int partitions,
            @Option(
                            names = "--messages",
                            paramLabel = "N",
                            defaultValue = "1000000",
                            description = "Messages to send; default 1,000,000")
                    long messages,
            @Mixin BodySize size,
            @Option(
                            names = "--rate",
                            paramLabel = "N",
                            defaultValue = "0",
                            description = "Send rate in msg/s; default 0 (unlimited)")
                    long rate,
            @Option(
                            names = "--compression",
                            paramLabel = "CODEC",
                            defaultValue = "NONE",
                            description = "${COMPLETION-CANDIDATES}")
                    Compression compression) {
        try (RaftMqClient client = root.connect()) {
            ready(client, topic, partitions);
            root.print(new BenchProduce(client, topic, messages, size.bytes(), new Pace(rate), compression)
                    .run(new Progress(root.progress())));
        }
        return ExitCodes.OK;
    }

    @Command(description = "Measures consume throughput, reading all partitions from the earliest offset.")
    int consume(
            @Option(
                            names = "--topic",
                            paramLabel = "TOPIC",
                            defaultValue = "bench",
                            description = "Topic to read; default bench")
                    String topic,
            @Option(
                            names = "--messages",
                            paramLabel = "N",
                            defaultValue = "1000000",
                            description = "Messages to read; default 1,000,000")
                    long messages,
            @Option(
                            names = "--idle-exit",
                            paramLabel = "DURATION",
                            defaultValue = "10s",
                            description = "Exit after this long without a message")
                    Duration idleExit) {
        try (RaftMqClient client = root.connect()) {
            root.print(new BenchConsume(client, topic, messages, idleExit).run(new Progress(root.progress())));
        }
        return ExitCodes.OK;
    }

    @Command(
            description = {
                "Measures acknowledgement and end-to-end latency at a fixed rate.",
                "Latency counts from each message's scheduled send time, which avoids coordinated omission."
            })
    int latency(
            @Option(names = "--topic", paramLabel = "TOPIC", defaultValue = "bench-latency", description = TOPIC_DOC)
                    String topic,
            @Option(names = "--partitions", paramLabel = "N", defaultValue = "8", description = PARTITIONS_DOC)
                    int partitions,
            @Option(
                            names = "--rate",
                            paramLabel = "N",
                            defaultValue = "1000",
                            description = "Send rate in msg/s; default 1,000")
                    long rate,
            @Option(
                            names = "--duration",
                            paramLabel = "DURATION",
                            defaultValue = "30s",
                            description = "How long to send; default 30s")
                    Duration duration,
            @Mixin BodySize size) {
        if (rate <= 0) {
            throw new IllegalArgumentException("--rate must be above 0");
        }
        try (RaftMqClient client = root.connect()) {
            ready(client, topic, partitions);
            root.print(
                    new BenchLatency(client, topic, rate, duration, size.bytes()).run(new Progress(root.progress())));
        }
        return ExitCodes.OK;
    }

    @Command(
            description = {
                "Measures the lateness of delayed messages: from due time to enqueue, and from due time to"
                        + " receipt.",
                "Receipt is timed by this machine's clock, which must be in sync with the cluster's."
            })
    int timers(
            @Option(names = "--topic", paramLabel = "TOPIC", defaultValue = "bench-timers", description = TOPIC_DOC)
                    String topic,
            @Option(names = "--partitions", paramLabel = "N", defaultValue = "1", description = ONE_PARTITION_DOC)
                    int partitions,
            @Option(
                            names = "--rate",
                            paramLabel = "N",
                            defaultValue = "1000",
                            description = "Delayed messages to send per second; default 1,000")
                    long rate,
            @Option(
                            names = "--duration",
                            paramLabel = "DURATION",
                            defaultValue = "30s",
                            description = "How long to send; default 30s")
                    Duration duration,
            @Option(
                            names = "--delay",
                            paramLabel = "DURATION",
                            defaultValue = "5s",
                            description = "Delay of each message; default 5s")
                    Duration delay,
            @Option(
                            names = "--pending",
                            paramLabel = "N",
                            defaultValue = "0",
                            description =
                                    "Backlog of delayed messages to send first; they are due in 300 days and are not removed;"
                                            + " default 0")
                    long pending,
            @Option(
                            names = "--burst",
                            description = "Make all messages due within one second, --delay after the first send")
                    boolean burst,
            @Mixin BodySize size) {
        long messages = rate * duration.toMillis() / 1_000;
        BenchTimers.Load load = new BenchTimers.Load(rate, messages, delay, pending, burst, size.bytes());
        try (RaftMqClient client = root.connect()) {
            ready(client, topic, partitions);
            root.print(new BenchTimers(client, topic, load).run(new Progress(root.progress())));
        }
        return ExitCodes.OK;
    }

    @Command(
            description = {
                "Compares the throughput of plain messages and FIFO messages with few or many message groups.",
                "A message in a group is delivered only after the previous one is acknowledged."
            })
    int fifo(
            @Option(
                            names = "--topic",
                            paramLabel = "TOPIC",
                            defaultValue = "bench-fifo",
                            description = "Base name of the topics to create; default bench-fifo")
                    String topic,
            @Option(
                            names = "--partitions",
                            paramLabel = "N",
                            defaultValue = "1",
                            description = "Partitions per topic; default 1")
                    int partitions,
            @Option(
                            names = "--messages",
                            paramLabel = "N",
                            defaultValue = "20000",
                            description = "Messages per run; default 20,000")
                    int messages,
            @Option(
                            names = "--groups",
                            paramLabel = "N",
                            split = ",",
                            defaultValue = "0,1,100,10000",
                            description =
                                    "Message group counts, one run each; 0 means plain messages; default 0,1,100,10000")
                    List<Integer> groups,
            @Mixin BodySize size)
            throws InterruptedException {
        try (RaftMqClient client = root.connect()) {
            root.print(new BenchFifo(client, topic, partitions, messages, size.bytes(), LONGEST).run(groups));
        }
        return ExitCodes.OK;
    }

    @Command(
            description = {
                "Measures the latency of sequential single-message transactions: half message, commit, and"
                        + " commit to receipt.",
                "Also measures plain sends for comparison."
            })
    int transactions(
            @Option(
                            names = "--topic",
                            paramLabel = "TOPIC",
                            defaultValue = "bench-transactions",
                            description = TOPIC_DOC)
                    String topic,
            @Option(names = "--partitions", paramLabel = "N", defaultValue = "1", description = ONE_PARTITION_DOC)
                    int partitions,
            @Option(
                            names = "--transactions",
                            paramLabel = "N",
                            defaultValue = "2000",
                            description = "Transactions to run; default 2,000")
                    int transactions,
            @Mixin BodySize size) {
        try (RaftMqClient client = root.connect()) {
            ready(client, topic, partitions);
            root.print(new BenchTransactions(client, topic, transactions, size.bytes(), LONGEST)
                    .run(new Progress(root.progress())));
        }
        return ExitCodes.OK;
    }

    @Command(
            description =
                    "Fails every message once and measures the time from when its retry is due to its redelivery.")
    int retries(
            @Option(names = "--topic", paramLabel = "TOPIC", defaultValue = "bench-retries", description = TOPIC_DOC)
                    String topic,
            @Option(names = "--partitions", paramLabel = "N", defaultValue = "1", description = ONE_PARTITION_DOC)
                    int partitions,
            @Option(
                            names = "--messages",
                            paramLabel = "N",
                            defaultValue = "10000",
                            description = "Messages to send; default 10,000")
                    int messages,
            @Option(
                            names = "--rate",
                            paramLabel = "N",
                            defaultValue = "1000",
                            description = "Send rate in msg/s; default 1,000")
                    long rate,
            @Option(
                            names = "--delay",
                            paramLabel = "DURATION",
                            defaultValue = "2s",
                            description = "Retry backoff; default 2s")
                    Duration delay,
            @Mixin BodySize size)
            throws InterruptedException {
        try (RaftMqClient client = root.connect()) {
            ready(client, topic, partitions);
            root.print(new BenchRetries(client, topic, messages, rate, delay, size.bytes(), LONGEST)
                    .run(new Progress(root.progress())));
        }
        return ExitCodes.OK;
    }

    @Command(description = "Measures claim latency, and consume throughput with and without a claim per message.")
    int claims(
            @Option(
                            names = "--topic",
                            paramLabel = "TOPIC",
                            defaultValue = "bench-claims",
                            description = "Topic to create, deleted afterwards; default bench-claims")
                    String topic,
            @Option(
                            names = "--partitions",
                            paramLabel = "N",
                            defaultValue = "8",
                            description = "Partition count of the topic; default 8")
                    int partitions,
            @Option(
                            names = "--messages",
                            paramLabel = "N",
                            defaultValue = "20000",
                            description = "Messages to send; default 20,000")
                    int messages,
            @Mixin BodySize size)
            throws InterruptedException {
        try (RaftMqClient client = root.connect()) {
            client.admin().createTopic(topic, partitions, TopicSettings.defaults());
            Leaders.await(client.admin(), topic, root.timeout());
            root.print(
                    new BenchClaims(client, topic, messages, size.bytes(), LONGEST).run(new Progress(root.progress())));
            client.admin().deleteTopic(topic);
        }
        return ExitCodes.OK;
    }

    private void ready(RaftMqClient client, String topic, int partitions) {
        try {
            client.admin().createTopic(topic, partitions, TopicSettings.defaults());
        } catch (RaftMqException e) {
            if (e.code() != FailureCode.TOPIC_EXISTS) {
                throw e;
            }
        }
        Leaders.await(client.admin(), topic, root.timeout());
    }
}
