package io.raftmq.client.cli;

import io.raftmq.client.GroupCopy;
import io.raftmq.client.GroupDescription;
import io.raftmq.client.LiteTopicDescription;
import io.raftmq.client.OffsetMove;
import io.raftmq.client.StartFrom;
import io.raftmq.client.TopicPartition;
import io.raftmq.client.cli.support.Shown;
import io.raftmq.client.cli.support.Table;
import io.raftmq.client.ops.GroupOps;
import io.raftmq.client.ops.Position;
import io.raftmq.client.ops.json.GroupJson;
import io.raftmq.client.wire.Printable;
import io.raftmq.client.wire.text.Times;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Places in a partition as people write them. */
final class Positions {
    private static final String OPTION = "--%s";

    private Positions() {}

    /** earliest, latest or a time. */
    static StartFrom startFrom(RootCommand root, String text) {
        return Position.parseStart(text, time -> time(root, time), OPTION);
    }

    static Position position(RootCommand root, String text, @Nullable Integer partition) {
        return Position.parse(text, partition, time -> time(root, time), OPTION);
    }

    /** A time without a zone is local, and the user is told how it was read. */
    static Instant time(RootCommand root, String text) {
        Instant time = Times.parse(text);
        if (Times.isLocal(text) && (!root.json() || root.terminal().err())) {
            root.warn("'" + text + "' has no time zone, and is read as " + Times.format(time, ZoneId.systemDefault()));
        }
        return time;
    }

    static Shown moved(List<GroupOps.Reset> resets, boolean dryRun) {
        Table table = new Table("TOPIC", "PARTITION", "OFFSET", "LAG", "OLD OFFSET", "OLD LAG");
        for (GroupOps.Reset reset : resets) {
            OffsetMove move = reset.move();
            TopicPartition at = move.partition();
            GroupDescription.Progress before = move.before();
            table.row(at.topic(), at.partition(), move.offset(), move.lag(), before.offset(), before.lag());
        }
        return Shown.of(
                table + (dryRun ? "\ndry run: nothing was changed" : ""), GroupJson.OFFSET_MOVE.jsonArray(resets));
    }

    static Position litePosition(RootCommand root, String text) {
        return Position.parseLite(text, time -> time(root, time), OPTION);
    }

    static Shown liteTopic(LiteTopicDescription lite) {
        Table table = new Table("TOPIC", "PARTITION", "OFFSET", "END", "MESSAGES", "LAG", "OUTSTANDING")
                .row(
                        lite.partition().topic(),
                        lite.partition().partition(),
                        lite.offset(),
                        lite.endOffset(),
                        lite.messages(),
                        lite.lag(),
                        lite.outstanding());
        String subscribers =
                lite.subscribers().isEmpty() ? "none" : Printable.line(String.join(", ", lite.subscribers()));
        return Shown.of(table + "\nsubscribers: " + subscribers, GroupJson.LITE_TOPIC.json(lite));
    }

    static Shown copied(List<GroupCopy> copies) {
        Table table = new Table("TOPIC", "PARTITION", "OFFSET", "STATE AS OF");
        for (GroupCopy copy : copies) {
            String topic = copy.partition().topic();
            int partition = copy.partition().partition();
            Object stateAt = copy.stateAt() == null ? "-" : copy.stateAt();
            table.row(topic, partition, copy.offset(), stateAt);
        }
        return Shown.of(table.toString(), GroupJson.COPY.jsonArray(copies));
    }
}
