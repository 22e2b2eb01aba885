package io.raftmq.broker.migrate;

import io.raftmq.client.cli.support.Json;
import io.raftmq.client.cli.support.Migration;
import io.raftmq.client.cli.support.Shown;
import io.raftmq.client.cli.support.Table;
import io.raftmq.client.wire.MessageRecord;
import io.raftmq.client.wire.text.Counts;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.zip.CRC32C;

/** {@code migrate verify}: reads each queue and its copies in the range that both clusters retain. */
final class Verification {
    private final Migration.Job job;
    private final Source source;
    private final Target target;
    private final List<String> problems = new ArrayList<>();
    private final List<Object> rows = new ArrayList<>();
    private final Table table =
            new Table("TOPIC", "QUEUE", "PARTITION", "FROM", "SOURCE", "COPIES", "CHECKSUM", "LAG", "RESULT");

    Verification(Migration.Job job, Source source, Target target) {
        this.job = job;
        this.source = source;
        this.target = target;
    }

    /** A count and a checksum of messages in order. It covers all fields, with the source offset among the properties. */
    private static final class Digest {
        private final CRC32C crc = new CRC32C();
        private long count;

        void add(MessageRecord message) {
            List<Object> fields = Arrays.asList(
                    message.bornMs(),
                    message.bornHost(),
                    message.flag(),
                    message.reconsumeTimes(),
                    message.uniqueId(),
                    message.tag(),
                    message.keys(),
                    message.messageGroup(),
                    new TreeMap<>(message.properties()),
                    message.body().length);
            crc.update(fields.toString().getBytes(StandardCharsets.UTF_8));
            crc.update(message.body());
            count++;
        }

        String checksum() {
            return HexFormat.of().toHexDigits((int) crc.getValue());
        }
    }

    void run(boolean allowLag) {
        // Asked first: a message that becomes due during the comparison must show up in one of the two.
        Long waiting = source.waiting();
        SortedSet<String> topics = RocketMqMigration.selected(job, source);
        if (job.topics().isEmpty() && job.groups().isEmpty()) {
            RocketMqMigration.mirrored(target, topics)
                    .forEach(topic -> problems.add("topic " + topic + " is mirrored, but the source does not list it"));
        }
        for (String topic : topics) {
            Layout layout = Layout.read(target, topic, source.route(topic).queues());
            layout.unassigned()
                    .forEach(queue -> problems.add("queue " + queue + " of topic " + topic + " is not mirrored"));
            for (Layout.Link link : layout.links()) {
                try {
                    compare(link, allowLag);
                } catch (MigrationException e) {
                    problems.add(link + ": " + e.getMessage());
                }
            }
        }
        job.out()
                .accept(Shown.of(
                        table + "\n" + RocketMqMigration.describeWaiting(waiting),
                        Json.map("queues", rows, "waitingAtSource", waiting, "problems", problems)));
        if (!problems.isEmpty()) {
            throw new MigrationException("verification failed: " + Mirror.summary(problems));
        }
    }

    private void compare(Layout.Link link, boolean allowLag) {
        long to = link.position().next();
        long lag = Math.max(0, source.end(link.topic(), link.queue()) - to);
        long logStart = link.partition().bounds().getLogStartOffset();
        long from = Math.max(
                source.start(link.topic(), link.queue()),
                logStart > 0 ? RocketMqMigration.firstCopy(link, logStart) : 0);
        Digest originals = originals(link, from, to);
        Digest copies = copies(link, logStart, from);
        boolean equal = originals.count == copies.count && originals.checksum().equals(copies.checksum());
        if (!equal) {
            problems.add(link + " differs: " + originals.count + " messages with checksum " + originals.checksum()
                    + " at the source, " + copies.count + " with " + copies.checksum() + " here");
        } else if (lag > 0 && !allowLag) {
            problems.add(link + " has " + Counts.of(lag, "message that is", "messages that are") + " not copied yet");
        }
        String result = !equal ? "different" : lag > 0 ? "behind" : "equal";
        int partition = link.partition().partition();
        table.row(
                link.topic(),
                link.queue(),
                partition,
                from,
                originals.count,
                copies.count,
                copies.checksum(),
                lag,
                result);
        rows.add(Json.map(
                "topic",
                link.topic(),
                "queue",
                link.queue().toString(),
                "partition",
                partition,
                "from",
                from,
                "sourceMessages",
                originals.count,
                "copies",
                copies.count,
                "sourceChecksum",
                originals.checksum(),
                "checksum",
                copies.checksum(),
                "lag",
                lag,
                "result",
                result));
    }

    private Digest originals(Layout.Link link, long from, long to) {
        Digest digest = new Digest();
        SourceReader reader = new SourceReader(source, link.topic(), link.queue(), from);
        while (reader.offset() < to) {
            SourceMessage message = reader.peek();
            if (message == null || message.offset() >= to) {
                break;
            }
            digest.add(message.copy(link.queue()));
            reader.remove();
        }
        return digest;
    }

    private static Digest copies(Layout.Link link, long logStart, long from) {
        Digest digest = new Digest();
        long end = link.position().offset();
        for (long offset = logStart; offset < end; ) {
            for (TargetPartition.Batch batch : link.partition().fetch(offset, TargetPartition.FETCH_BYTES)) {
                if (batch.isCopy() && batch.end() <= end) {
                    batch.messages().stream()
                            .filter(copy -> SourceMessage.offsetOf(copy) >= from)
                            .forEach(digest::add);
                }
                offset = batch.end();
            }
        }
        return digest;
    }
}
