package io.raftmq.client.cli;

import io.raftmq.client.GroupLedger;
import io.raftmq.client.GroupLedger.Counts;
import io.raftmq.client.GroupLedger.Part;
import io.raftmq.client.cli.support.Json;
import io.raftmq.client.cli.support.Shown;
import io.raftmq.client.cli.support.Table;
import io.raftmq.client.wire.Printable;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A group's ledger as a table and as JSON. */
record LedgerText(GroupLedger ledger, boolean byPartition) implements Shown {
    /** Further columns continue in another table. */
    private static final int COLUMNS = 6;

    private record Names(String key, String label) {}

    private record Column(String title, Counts counts) {}

    private static Names names(Part part) {
        return switch (part) {
            case BEFORE_START -> new Names("beforeStart", "before its start");
            case ACKNOWLEDGED -> new Names("acknowledged", "acknowledged");
            case COMMITTED -> new Names("committed", "committed");
            case FILTERED -> new Names("filtered", "filtered out");
            case EXPIRED -> new Names("expired", "expired");
            case SKIPPED -> new Names("skipped", "skipped by an operator");
            case DELETED_BY_RETENTION -> new Names("deletedByRetention", "deleted unread by retention");
            case DELETED_FOR_SPACE -> new Names("deletedForSpace", "deleted unread for space");
            case LOST -> new Names("lost", "lost to corruption");
            case DEAD_LETTERED -> new Names("deadLettered", "dead-lettered");
            case UNKNOWN -> new Names("unknown", "unknown");
            case RETRYING -> new Names("retrying", "retrying");
            case IN_FLIGHT -> new Names("inFlight", "in flight");
            case WAITING -> new Names("waiting", "waiting");
        };
    }

    @Override
    public String text() {
        List<Column> columns = new ArrayList<>();
        if (byPartition) {
            ledger.partitions()
                    .forEach(each -> columns.add(new Column(each.topic() + "/" + each.partition(), each.counts())));
        } else {
            ledger.topics().forEach(topic -> columns.add(new Column(topic, ledger.counts(topic))));
        }
        if (columns.size() != 1) {
            columns.add(new Column("ALL", ledger.counts()));
        }
        List<String> sections = new ArrayList<>();
        for (int from = 0; from < columns.size(); from += COLUMNS) {
            sections.add(table(columns.subList(from, Math.min(columns.size(), from + COLUMNS))));
        }
        List<String> lines = new ArrayList<>();
        ledger.unavailable()
                .forEach(each -> lines.add(
                        "Not counted: " + each.topic() + "/" + each.partition() + " is unavailable: " + each.reason()));
        ledger.partitions().stream()
                .filter(each -> each.counts().discrepancy() != 0)
                .forEach(each ->
                        lines.add("The parts of " + each.topic() + "/" + each.partition() + " differ from its total by "
                                + each.counts().discrepancy() + ". This is a bug: please report it."));
        ledger.notes().forEach(note -> lines.add(note.text()));
        if (!lines.isEmpty()) {
            sections.add(lines.stream().map(Printable::line).collect(Collectors.joining("\n")));
        }
        return String.join("\n\n", sections);
    }

    private String table(List<Column> columns) {
        Table table = new Table(row("MESSAGES", columns, Column::title).toArray(String[]::new));
        for (Part part : Part.values()) {
            table.row(
                    row(names(part).label(), columns, column -> column.counts().of(part))
                            .toArray());
        }
        if (!ledger.isBalanced()) {
            table.row(row("discrepancy", columns, column -> column.counts().discrepancy())
                    .toArray());
        }
        return table.row(row(
                                ledger.isComplete() ? "total" : "total (incomplete)",
                                columns,
                                column -> column.counts().total())
                        .toArray())
                .toString();
    }

    private static Stream<String> row(String label, List<Column> columns, Function<Column, Object> value) {
        return Stream.concat(Stream.of(label), columns.stream().map(value).map(Object::toString));
    }

    @Override
    public Object json() {
        return Json.map(
                "group",
                ledger.group(),
                "complete",
                ledger.isComplete(),
                "balanced",
                ledger.isBalanced(),
                "counts",
                counts(ledger.counts()),
                "topics",
                ledger.topics().stream().map(this::topic).toList(),
                "unavailable",
                ledger.unavailable().stream()
                        .map(each ->
                                Json.map("topic", each.topic(), "partition", each.partition(), "reason", each.reason()))
                        .toList(),
                "notes",
                ledger.notes().stream()
                        .map(note -> Json.map("code", note.name(), "text", note.text()))
                        .toList());
    }

    private Object topic(String topic) {
        List<?> partitions = ledger.partitions().stream()
                .filter(each -> each.topic().equals(topic))
                .map(each -> Json.map("partition", each.partition(), "counts", counts(each.counts())))
                .toList();
        return Json.map("topic", topic, "counts", counts(ledger.counts(topic)), "partitions", partitions);
    }

    private static Object counts(Counts counts) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("total", counts.total());
        for (Part part : Part.values()) {
            json.put(names(part).key(), counts.of(part));
        }
        json.put("discrepancy", counts.discrepancy());
        return json;
    }
}
