package io.raftmq.client.cli;

import io.raftmq.client.FailureCode;
import io.raftmq.client.Filter;
import io.raftmq.client.GroupDescription;
import io.raftmq.client.OffsetReset;
import io.raftmq.client.PullConsumer;
import io.raftmq.client.PullConsumerOptions;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.RaftMqException;
import io.raftmq.client.SimpleConsumer;
import io.raftmq.client.SimpleConsumerOptions;
import io.raftmq.client.StartFrom;
import io.raftmq.client.TopicPartition;
import io.raftmq.client.cli.ConsumeOutput.Format;
import io.raftmq.client.ops.TopicOps;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Prints messages. */
@Command(
        name = "consume",
        description = {
            "Prints the body of each message and a newline, byte for byte.",
            "Reads the existing messages first, partition by partition in offset order, then waits for new ones."
        },
        footer = {
            "",
            "With --group, commits the offsets of printed messages, so the next run resumes",
            "after them. If the group is shared, joins it and acknowledges what it prints:",
            "the other members do not get those messages.",
            "Runs until interrupted or until --count, --until or --idle-exit is reached.",
            "Outside a shared group, --idle-exit exits with status 0 only after all messages",
            "that existed at the start are read; if reading them stalls for --timeout, the",
            "exit status is 3.",
            "",
            "Examples:",
            "  raftmq consume orders --last 10 --meta",
            "  raftmq consume orders --filter 'sql: price > 100' --json",
            "  raftmq consume orders --group audit --from earliest --idle-exit 5s"
        })
final class ConsumeCommand implements Callable<Integer> {
    private final RootCommand root;
    private final CountDownLatch ended = new CountDownLatch(1);

    @Parameters(paramLabel = "TOPIC", arity = "0..1", description = "Topic to read")
    private @Nullable String topicArgument;

    @Option(
            names = {"-t", "--topic"},
            paramLabel = "TOPIC",
            description = "Alternative to the TOPIC argument")
    private @Nullable String topicOption;

    @Option(
            names = {"-g", "--group"},
            paramLabel = "GROUP",
            description = "Consumer group that stores the progress; default: none")
    private @Nullable String group;

    @Option(names = "--shared", description = "If the group is new, create it as a shared group")
    private boolean shared;

    @Option(
            names = "--from",
            paramLabel = "earliest|latest|TIME",
            description = "Start position if the group has no committed offset; default earliest")
    private @Nullable String from;

    @Option(
            names = {"-o", "--offset"},
            paramLabel = "N",
            description = "Start at this offset in each partition; not with --group")
    private @Nullable Long offset;

    @Option(
            names = "--last",
            paramLabel = "N",
            description = "Start N messages before the end of each partition; not with --group")
    private @Nullable Long last;

    @Option(
            names = {"--until", "--to"},
            paramLabel = "TIME",
            description = "Print only existing messages stored before this time, then exit")
    private @Nullable String until;

    @Option(names = "--filter", paramLabel = "FILTER", description = "Tag filter ('a || b') or SQL filter ('sql: ...')")
    private @Nullable String filter;

    @Option(
            names = {"-p", "--partition"},
            split = ",",
            paramLabel = "N",
            description = "Partitions to read; default: all")
    private List<Integer> partitions = new ArrayList<>();

    @Option(
            names = {"-n", "--count", "--limit"},
            paramLabel = "N",
            description = "Exit after N messages")
    private long count = Long.MAX_VALUE;

    @Option(names = "--idle-exit", paramLabel = "DURATION", description = "Exit after this long without a message")
    private @Nullable Duration idleExit;

    @Option(
            names = {"-m", "--meta"},
            description = "Print a line with the id, offset, time, tag, keys and properties before each body")
    private boolean meta;

    ConsumeCommand(RootCommand root) {
        this.root = root;
    }

    @Override
    public Integer call() throws IOException {
        String topic = topicOption != null ? topicOption : topicArgument;
        if (topic == null || (topicOption != null && topicArgument != null)) {
            throw new IllegalArgumentException("name one topic, as in 'raftmq consume orders'");
        }
        checkOptions();
        StartFrom start = from == null ? StartFrom.earliest() : Positions.startFrom(root, from);
        Instant end = until == null ? null : Positions.time(root, until);
        ConsumeOutput out =
                new ConsumeOutput(root.bytes(), root.json() ? Format.JSON : meta ? Format.META : Format.BODY);
        try (RaftMqClient client = root.connect()) {
            GroupDescription known = group == null ? null : registered(client, group);
            if (group != null && (shared || (known != null && known.mode() == GroupDescription.Mode.SHARED))) {
                join(client, membership(topic, group, known).startFrom(start).build(), out);
            } else {
                read(client, topic, start, end, out);
            }
        } finally {
            ended.countDown();
        }
        return ExitCodes.OK;
    }

    private void checkOptions() {
        require(count >= 0, "--count must not be negative");
        require(offset == null || offset >= 0, "--offset must not be negative; --last N counts from the end");
        require(last == null || last >= 0, "--last must not be negative");
        require(
                Stream.of(from, offset, last).filter(Objects::nonNull).count() <= 1,
                "use only one of --from, --offset and --last");
        require(
                group == null || (offset == null && last == null),
                "--offset and --last cannot be used with --group; move a group with 'raftmq group reset-offset'");
        require(group != null || !shared, "--shared needs --group");
        if (filter != null) {
            root.warnOfFilter(filter);
        }
    }

    private static void require(boolean condition, String otherwise) {
        if (!condition) {
            throw new IllegalArgumentException(otherwise);
        }
    }

    /** The group, if it has subscribed. A user who may not describe it can still commit offsets. */
    private static @Nullable GroupDescription registered(RaftMqClient client, String group) {
        try {
            return client.admin()
                    .describeGroup(group)
                    .filter(known -> !known.subscriptions().isEmpty())
                    .orElse(null);
        } catch (RaftMqException e) {
            if (e.code() == FailureCode.FORBIDDEN) {
                return null;
            }
            throw e;
        }
    }

    /** A member must have the group's subscriptions: others would be refused, or would replace them. */
    private SimpleConsumerOptions.Builder membership(String topic, String name, @Nullable GroupDescription known) {
        require(
                partitions.isEmpty() && until == null,
                "--partition and --until cannot be used with shared group " + name + "; omit --group to only read");
        SimpleConsumerOptions.Builder options = SimpleConsumerOptions.builder(name);
        if (known == null) {
            return options.subscribe(topic, filter == null ? "*" : filter);
        }
        String own = known.subscriptions().get(topic);
        if (known.mode() != GroupDescription.Mode.SHARED
                || own == null
                || !known.subscriptions().keySet().equals(Set.of(topic))
                || (filter != null && !filter.equals(own))) {
            throw new RaftMqException(
                    FailureCode.WRONG_GROUP_MODE,
                    false,
                    false,
                    "group " + name + " is " + known.mode() + " and subscribes to " + known.subscriptions()
                            + "; this command can only join a shared group of topic " + topic
                            + " alone, with the group's filter. Omit --group to read without consuming");
        }
        return options.subscribe(topic, own).revision(known.revision());
    }

    private void join(RaftMqClient client, SimpleConsumerOptions options, ConsumeOutput out) throws IOException {
        try (SimpleConsumer consumer = client.simpleConsumer(options)) {
            SharedConsumeRun run = new SharedConsumeRun(consumer, out);
            try (var unused = new OnInterrupt(() -> stop(run::stop))) {
                run.run(count, idleExit);
            }
        }
    }

    private void read(RaftMqClient client, String topic, StartFrom start, @Nullable Instant end, ConsumeOutput out)
            throws IOException {
        PullConsumerOptions options = PullConsumerOptions.builder()
                .group(group)
                .filter(filter == null ? Filter.all() : new Filter(filter))
                .offsetReset(start.kind() == StartFrom.Kind.LATEST ? OffsetReset.LATEST : OffsetReset.EARLIEST)
                .build();
        try (PullConsumer consumer = client.pullConsumer(options)) {
            ConsumeRun run = new ConsumeRun(consumer, out, group != null, count, idleExit, root.timeout());
            // Ctrl-C: what was printed is still committed.
            try (var unused = new OnInterrupt(() -> stop(run::stop))) {
                run.run(() -> chosen(client, topic), partition -> seek(consumer, partition, start), end);
            }
        }
    }

    private void seek(PullConsumer consumer, TopicPartition partition, StartFrom start) {
        Instant time = start.time();
        if (offset != null) {
            long end = consumer.endOffset(partition);
            if (offset > end) {
                root.warn(partition + " ends at offset " + end + "; reading from there");
            }
            consumer.seek(partition, Math.max(consumer.beginningOffset(partition), Math.min(offset, end)));
        } else if (last != null) {
            consumer.seek(
                    partition, Math.max(consumer.beginningOffset(partition), consumer.endOffset(partition) - last));
        } else if (time != null
                && (group == null || consumer.committed(partition).isEmpty())) {
            consumer.seekToTime(partition, time);
        }
    }

    private List<TopicPartition> chosen(RaftMqClient client, String topic) {
        List<TopicPartition> all = TopicOps.existing(client.admin(), topic).partitions().stream()
                .map(partition -> new TopicPartition(topic, partition.partition()))
                .toList();
        return partitions.isEmpty()
                ? all
                : partitions.stream()
                        .map(number -> new TopicPartition(topic, number))
                        .toList();
    }

    private void stop(Runnable run) {
        run.run();
        try {
            ended.await(5, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
