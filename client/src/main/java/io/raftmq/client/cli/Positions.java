package io.raftmq.client.cli;

import io.raftmq.client.GroupCopy;
import io.raftmq.client.StartFrom;
import io.raftmq.client.TopicPartition;
import io.raftmq.client.cli.support.Json;
import io.raftmq.client.cli.support.Shown;
import io.raftmq.client.cli.support.Table;
import io.raftmq.client.wire.text.Times;
import io.raftmq.client.wire.text.ValueException;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;

/** Places in a partition as people write them. */
final class Positions {
    static final Comparator<TopicPartition> BY_PARTITION =
            Comparator.comparing(TopicPartition::topic).thenComparingInt(TopicPartition::partition);

    private Positions() {}

    /** earliest, latest or a time. */
    static StartFrom startFrom(RootCommand root, String text) {
        try {
            return switch (text.toLowerCase(Locale.ROOT)) {
                case "earliest" -> StartFrom.earliest();
                case "latest" -> StartFrom.latest();
                default -> StartFrom.time(time(root, text));
            };
        } catch (ValueException e) {
            String hint = text.matches("\\d{1,7}") ? " (an offset needs --partition)" : "; or use earliest or latest";
            throw new IllegalArgumentException(e.getMessage() + hint, e);
        }
    }

    /** A time without a zone is local, and the user is told how it was read. */
    static Instant time(RootCommand root, String text) {
        Instant time = Times.parse(text);
        if (Times.isLocal(text) && (!root.json() || root.terminal().err())) {
            root.warn("'" + text + "' has no time zone, and is read as " + Times.format(time, ZoneId.systemDefault()));
        }
        return time;
    }

    static boolean isOffset(String text) {
        return !text.isEmpty() && text.chars().allMatch(Character::isDigit);
    }

    /** A number. */
    static long offset(String text) {
        try {
            return Long.parseLong(text);
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException(
                    "'" + text + "' is not an offset; with --partition, --to takes a number", e);
        }
    }

    static Shown copied(List<GroupCopy> copies) {
        Table table = new Table("TOPIC", "PARTITION", "OFFSET", "STATE AS OF");
        List<Object> rows = new ArrayList<>();
        for (GroupCopy copy : copies) {
            String topic = copy.partition().topic();
            int partition = copy.partition().partition();
            Object stateAt = copy.stateAt() == null ? "-" : copy.stateAt();
            table.row(topic, partition, copy.offset(), stateAt);
            rows.add(Json.map(
                    "topic", topic, "partition", partition, "offset", copy.offset(), "stateAt", stateAt.toString()));
        }
        return Shown.of(table.toString(), rows);
    }
}
