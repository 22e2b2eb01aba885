package io.raftmq.broker.tool.salvage;

import io.raftmq.client.MessageId;
import io.raftmq.client.cli.support.Salvage;
import io.raftmq.client.cli.support.Shown;
import io.raftmq.client.cli.support.Table;
import io.raftmq.client.ops.json.Json;
import io.raftmq.client.wire.MessageRecord;
import io.raftmq.client.wire.Printable;
import io.raftmq.client.wire.text.Counts;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** What a salvage has sent, or would send, and what it leaves to the operator. */
final class SalvageReport implements Shown {
    enum Doubt {
        OPEN("undecided in the old site, and not copied"),
        CONFLICT("committed in the old site, but rolled back here"),
        UNKNOWN("committed in the old site; its outcome here cannot be determined");

        private final String meaning;

        Doubt(String meaning) {
            this.meaning = meaning;
        }
    }

    private record Transaction(
            MessageId id,
            String topic,
            Doubt doubt,
            String producerGroup,
            @Nullable String uniqueId,
            List<String> keys) {}

    private final Salvage.Job job;
    private final List<Row> rows = new ArrayList<>();
    private final List<Transaction> transactions = new ArrayList<>();
    private final Set<MessageId> unmatched;
    private final Set<String> newTopics = new TreeSet<>();
    private final Map<String, String> skipped = new TreeMap<>();
    private final Set<Integer> unreadNodes = new TreeSet<>();
    private final List<String> problems = new ArrayList<>();

    SalvageReport(Salvage.Job job) {
        this.job = job;
        unmatched = new HashSet<>(job.commit());
    }

    /** One partition of the old site. */
    final class Row {
        private final String topic;
        private final int partition;
        private final int node;
        private long messages;
        private long timers;
        private long present;

        private Row(String topic, int partition, int node) {
            this.topic = topic;
            this.partition = partition;
            this.node = node;
        }

        void found(Stranded message) {
            unmatched.remove(message.id());
        }

        /** @param missing whether the cluster lacked it before this run */
        void count(Stranded message, boolean missing) {
            if (!missing) {
                present++;
            } else if (message.kind() == Stranded.Kind.TIMER) {
                timers++;
            } else {
                messages++;
            }
            if (missing) {
                show(message);
            }
        }

        void list(Stranded message, Doubt doubt) {
            transactions.add(new Transaction(
                    message.id(),
                    topic,
                    doubt,
                    message.producerGroup(),
                    message.message().uniqueId(),
                    message.message().keys()));
            show(message);
        }

        private void show(Stranded stranded) {
            if (job.list()) {
                MessageRecord message = stranded.message();
                Instant born = Instant.ofEpochMilli(message.bornMs());
                Instant due = stranded.kind() == Stranded.Kind.TIMER ? Instant.ofEpochMilli(stranded.dueMs()) : null;
                job.out()
                        .accept(Shown.of(
                                Printable.line(label(stranded.kind()) + " " + stranded.id() + " topic=" + topic
                                        + " born=" + born + (due == null ? "" : " due=" + due) + " keys="
                                        + message.keys()),
                                Json.map(
                                        "type",
                                        label(stranded.kind()),
                                        "id",
                                        stranded.id(),
                                        "topic",
                                        topic,
                                        "partition",
                                        partition,
                                        "bornTime",
                                        born,
                                        "deliverAt",
                                        due,
                                        "tag",
                                        message.tag(),
                                        "keys",
                                        message.keys(),
                                        "uniqueId",
                                        message.uniqueId(),
                                        "messageGroup",
                                        message.messageGroup(),
                                        "properties",
                                        message.properties(),
                                        "bodyBase64",
                                        Base64.getEncoder().encodeToString(message.body()))));
            }
        }
    }

    Row row(String topic, int partition, int node) {
        Row row = new Row(topic, partition, node);
        rows.add(row);
        return row;
    }

    void newTopic(String topic) {
        newTopics.add(topic);
    }

    void skipped(String topic, String why) {
        skipped.put(topic, why);
    }

    void unread(Collection<Integer> nodes) {
        unreadNodes.addAll(nodes);
    }

    void problem(String problem) {
        problems.add(problem);
    }

    /** Returns whether everything was read and sent. */
    boolean finish() {
        unmatched.forEach(id -> problem("--commit " + id + " names no listed transaction"));
        rows.removeIf(row -> row.messages + row.timers + row.present == 0);
        return problems.isEmpty();
    }

    @Override
    public String text() {
        List<String> parts = new ArrayList<>();
        if (!rows.isEmpty()) {
            Table table = new Table("TOPIC", "PARTITION", "FROM NODE", "MESSAGES", "TIMERS", "ALREADY THERE");
            rows.forEach(row -> table.row(row.topic, row.partition, row.node, row.messages, row.timers, row.present));
            parts.add(table + "\n");
        }
        if (!transactions.isEmpty()) {
            Table table = new Table("TRANSACTION", "TOPIC", "STATE", "PRODUCER GROUP", "UNIQUE ID", "KEYS");
            transactions.forEach(each -> table.row(
                    each.id(),
                    each.topic(),
                    label(each.doubt()),
                    each.producerGroup(),
                    Objects.toString(each.uniqueId(), "-"),
                    String.join(" ", each.keys())));
            parts.add(table.toString());
            transactions.stream()
                    .map(Transaction::doubt)
                    .distinct()
                    .forEach(doubt -> parts.add(label(doubt) + ": " + doubt.meaning + "."));
            parts.add("Look these up in the application's database. To send one, add --commit ID.\n");
        }
        if (!newTopics.isEmpty()) {
            parts.add((job.confirm() ? "Created topics: " : "Topics to create: ") + String.join(", ", newTopics));
        }
        skipped.forEach((topic, why) -> parts.add("Skipped " + topic + ": " + why + ". --topic includes it."));
        problems.forEach(problem -> parts.add("INCOMPLETE: " + Printable.line(problem)));
        parts.add(summary());
        if (!unreadNodes.isEmpty()) {
            parts.add("Nodes " + unreadNodes + " may have more: salvage their directories too.");
        }
        return String.join("\n", parts);
    }

    private String summary() {
        String counts = Counts.of(messages(), "message") + " and " + Counts.of(timers(), "timer");
        if (job.confirm()) {
            return "Sent " + counts + ".";
        }
        return messages() + timers() == 0 && newTopics.isEmpty()
                ? "Found nothing to send."
                : "Found " + counts + " that the cluster lacks. Add --confirm to send them.";
    }

    @Override
    public Object json() {
        return Json.map(
                "state",
                job.confirm() ? "done" : "planned",
                "messages",
                messages(),
                "timers",
                timers(),
                "partitions",
                rows.stream()
                        .map(row -> Json.map(
                                "topic",
                                row.topic,
                                "partition",
                                row.partition,
                                "fromNode",
                                row.node,
                                "messages",
                                row.messages,
                                "timers",
                                row.timers,
                                "alreadyThere",
                                row.present))
                        .toList(),
                "transactions",
                transactions.stream()
                        .map(each -> Json.map(
                                "id",
                                each.id(),
                                "topic",
                                each.topic(),
                                "state",
                                label(each.doubt()),
                                "producerGroup",
                                each.producerGroup(),
                                "uniqueId",
                                each.uniqueId(),
                                "keys",
                                each.keys()))
                        .toList(),
                "newTopics",
                newTopics,
                "skippedTopics",
                skipped,
                "unreadNodes",
                unreadNodes,
                "problems",
                problems);
    }

    private long messages() {
        return rows.stream().mapToLong(row -> row.messages).sum();
    }

    private long timers() {
        return rows.stream().mapToLong(row -> row.timers).sum();
    }

    private static String label(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT);
    }
}
