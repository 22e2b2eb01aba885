package io.raftmq.broker.tool.migrate;

import io.raftmq.client.cli.support.Migration;
import io.raftmq.client.cli.support.Shown;
import io.raftmq.client.cli.support.Table;
import io.raftmq.client.ops.json.Json;
import io.raftmq.client.wire.text.Counts;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.stream.Stream;

/** {@code migrate verify}: decides whether RocketMQ may be switched off. */
final class Verification {
    private static final String ABANDONED_TOPIC = "TRANS_CHECK_MAX_TIME_TOPIC";

    private final Migration.Job job;
    private final Source source;
    private final Target target;
    private final List<String> problems = new ArrayList<>();
    /** What is not wrong, but still needs the source. */
    private final List<String> pending = new ArrayList<>();

    /** The topics of which the source retains messages whose copies are gone. */
    private final Set<String> trimmed = new HashSet<>();

    private final List<Object> rows = new ArrayList<>();
    private final Table table =
            new Table("TOPIC", "QUEUE", "PARTITION", "FROM", "SOURCE", "COPIES", "CHECKSUM", "LAG", "RESULT");

    Verification(Migration.Job job, Source source, Target target) {
        this.job = job;
        this.source = source;
        this.target = target;
    }

    /** @param allowLag succeed if the copies so far are right, whatever still needs the source */
    void run(boolean allowLag, List<String> ignoredGroups) {
        if (source.brokers().isEmpty()) {
            throw new MigrationException("RocketMQ's name server lists no broker");
        }
        if (job.isWhole()) {
            RocketMqMigration.mirrored(target, source.topics())
                    .forEach(topic -> problems.add("topic " + topic + " is mirrored, but the source does not list it"));
        }
        SortedSet<String> topics = allowLag
                ? RocketMqMigration.selected(job, source)
                : RocketMqMigration.withRetries(job, source, new SourceOffsets(source));
        topics.retainAll(source.topics());
        List<Comparison> comparisons = compare(topics);
        // The comparison can take hours, so the rest follows it. The lag comes last: it shows what became due or was
        // sent meanwhile.
        Waiting waiting = RocketMqMigration.waiting(job, source, new SourceOffsets(source));
        RocketMqMigration.selected(job, source).stream()
                .filter(topic -> !topics.contains(topic))
                .forEach(topic -> pending.add("topic " + topic + " was created during the comparison"));
        comparisons.forEach(this::judge);
        pending.addAll(waiting.problems());
        pending.addAll(new GroupCheck(source, target).problems(job, ignoredGroups));
        pending.addAll(DeletedCopies.problems(source, target, trimmed, ignoredGroups));
        warnOfAbandonedTransactions();
        List<String> reasons =
                Stream.concat(problems.stream(), pending.stream()).toList();
        List<String> failures = allowLag ? problems : reasons;
        job.out()
                .accept(Shown.of(
                        table + "\n" + waiting + "\n" + verdict(reasons),
                        Json.map(
                                "queues",
                                rows,
                                "waitingAtSource",
                                waiting.delayed(),
                                "openTransactions",
                                waiting.openTransactions(),
                                "problems",
                                failures,
                                "pending",
                                pending,
                                "maySwitchOff",
                                job.isWhole() && reasons.isEmpty())));
        if (!failures.isEmpty()) {
            throw new MigrationException("verification failed: " + Mirror.summary(failures));
        }
    }

    private String verdict(List<String> reasons) {
        if (!reasons.isEmpty()) {
            return "RocketMQ must keep running:\n  " + String.join("\n  ", reasons);
        }
        return job.isWhole()
                ? "RocketMQ may be switched off."
                : "The selected topics and groups no longer need RocketMQ. Others may: verify without --topic and --group.";
    }

    private void warnOfAbandonedTransactions() {
        for (String broker : source.brokers()) {
            SourceQueue queue = new SourceQueue(broker, 0);
            long count = source.end(ABANDONED_TOPIC, queue) - source.start(ABANDONED_TOPIC, queue);
            if (count > 0) {
                job.warn()
                        .accept("broker " + broker + " gave up on " + Counts.of(count, "transaction") + "; they are in "
                                + ABANDONED_TOPIC + ", which is not copied");
            }
        }
    }

    private List<Comparison> compare(Set<String> topics) {
        List<Comparison> comparisons = new ArrayList<>();
        for (String topic : topics) {
            List<SourceQueue> queues = source.route(topic).queues();
            LiteParent parent = LiteParent.find(source, target, topic, queues);
            if (parent != null) {
                reportUnassigned(topic, parent.unassigned(queues));
                compare(parent, comparisons);
                continue;
            }
            Layout layout = Layout.read(target, topic, queues);
            reportUnassigned(topic, layout.unassigned());
            for (Layout.Link link : layout.links()) {
                try {
                    comparisons.add(Comparison.of(source, link));
                    Continuity.check(source, link, link.position());
                } catch (MigrationException e) {
                    problems.add(link + ": " + e.getMessage());
                }
            }
        }
        return comparisons;
    }

    private void compare(LiteParent parent, List<Comparison> comparisons) {
        try {
            comparisons.addAll(LiteComparison.of(source, parent, deleted -> {}));
            parent.queues().forEach(queue -> parent.checkContinuity(source, queue));
        } catch (MigrationException e) {
            problems.add("topic " + parent.topic() + ": " + e.getMessage());
        }
    }

    private void reportUnassigned(String topic, List<SourceQueue> queues) {
        queues.forEach(queue -> problems.add("queue " + queue + " of topic " + topic + " is not mirrored"));
    }

    private void judge(Comparison comparison) {
        String subject = "queue " + comparison.queue() + " of topic " + comparison.topic();
        long lag = Math.max(0, source.end(comparison.topic(), comparison.queue()) - comparison.next());
        long from = comparison.from();
        Digest originals = comparison.originals();
        Digest copies = comparison.copies();
        boolean equal = comparison.isEqual();
        if (comparison.skipped() > 0) {
            job.warn()
                    .accept(subject + " lacks " + Counts.of(comparison.skipped(), "message")
                            + " that --accept-loss skipped");
        }
        long deleted = comparison.deleted();
        if (deleted > 0) {
            trimmed.add(comparison.topic());
            job.warn().accept(subject + " has " + Counts.of(deleted, "message") + " whose copies were deleted here");
        }
        if (!equal) {
            problems.add(subject + " differs: " + originals.count() + " messages with checksum " + originals.checksum()
                    + " at the source, " + copies.count() + " with " + copies.checksum() + " here");
        } else if (lag > 0) {
            pending.add(subject + " has " + Counts.of(lag, "message that is", "messages that are") + " not copied yet");
        }
        String result = !equal ? "different" : lag > 0 ? "behind" : "equal";
        int partition = comparison.partition();
        table.row(
                comparison.topic(),
                comparison.queue(),
                partition < 0 ? "all" : partition,
                from,
                originals.count(),
                copies.count(),
                copies.checksum(),
                lag,
                result);
        rows.add(Json.map(
                "topic",
                comparison.topic(),
                "queue",
                comparison.queue().toString(),
                "partition",
                partition,
                "from",
                from,
                "sourceMessages",
                originals.count(),
                "copies",
                copies.count(),
                "sourceChecksum",
                originals.checksum(),
                "checksum",
                copies.checksum(),
                "lag",
                lag,
                "result",
                result,
                "skipped",
                comparison.skipped()));
    }
}
