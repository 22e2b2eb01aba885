package io.raftmq.client.cli;

import io.raftmq.client.OffsetReset;
import io.raftmq.client.PullConsumer;
import io.raftmq.client.PullConsumerOptions;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.TopicPartition;
import io.raftmq.client.cli.support.Leaders;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Prints messages. */
@Command(
        name = "consume",
        description = {
            "Prints the body of each message and a newline, byte for byte, in partition order.",
            "Reads the existing messages first, partition by partition in offset order, then waits for" + " new ones."
        },
        footer = {
            "",
            "With --group, commits the offsets of printed messages, so the next run resumes after them.",
            "Runs until interrupted or until --count or --idle-exit is reached. --idle-exit exits with"
                    + " status 0 only after all",
            "messages that existed at the start are read; if reading them stalls for --timeout, the"
                    + " exit status is 3.",
            "",
            "Examples:",
            "  raftmq consume --topic orders --group audit --from earliest --idle-exit 5s",
            "  raftmq consume --topic orders --count 10"
        })
final class ConsumeCommand implements Callable<Integer> {
    private enum From {
        EARLIEST,
        LATEST
    }

    private final RootCommand root;

    @Option(names = "--topic", required = true, description = "Topic to read")
    private String topic = "";

    @Option(names = "--group", description = "Consumer group that stores the offsets; default: none")
    private @Nullable String group;

    @Option(
            names = "--from",
            description = "Start position if the group has no committed offset: ${COMPLETION-CANDIDATES}; default"
                    + " EARLIEST")
    private From from = From.EARLIEST;

    @Option(names = "--partition", split = ",", paramLabel = "N", description = "Partitions to read; default: all")
    private List<Integer> partitions = new ArrayList<>();

    @Option(names = "--count", paramLabel = "N", description = "Exit after N messages")
    private long count = Long.MAX_VALUE;

    @Option(names = "--idle-exit", paramLabel = "DURATION", description = "Exit after this long without a message")
    private @Nullable Duration idleExit;

    ConsumeCommand(RootCommand root) {
        this.root = root;
    }

    @Override
    public Integer call() throws IOException {
        PullConsumerOptions options = PullConsumerOptions.builder()
                .group(group)
                .offsetReset(from == From.EARLIEST ? OffsetReset.EARLIEST : OffsetReset.LATEST)
                .build();
        CountDownLatch ended = new CountDownLatch(1);
        try (RaftMqClient client = root.connect();
                PullConsumer consumer = client.pullConsumer(options)) {
            ConsumeRun run = new ConsumeRun(consumer, root.bytes(), group != null, count, idleExit, root.timeout());
            // Ctrl-C: what was printed is still committed.
            Runtime.getRuntime().addShutdownHook(new Thread(() -> stop(run, ended), "stop"));
            run.run(() -> chosen(client));
        } finally {
            ended.countDown();
        }
        return ExitCodes.OK;
    }

    private List<TopicPartition> chosen(RaftMqClient client) {
        List<TopicPartition> all =
                client.admin().describeTopic(topic).orElseThrow(() -> Leaders.unknownTopic(topic)).partitions().stream()
                        .map(partition -> new TopicPartition(topic, partition.partition()))
                        .toList();
        return partitions.isEmpty()
                ? all
                : partitions.stream()
                        .map(number -> new TopicPartition(topic, number))
                        .toList();
    }

    private static void stop(ConsumeRun run, CountDownLatch ended) {
        run.stop();
        try {
            ended.await(5, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
