package io.raftmq.client.cli;

import io.raftmq.client.Admin;
import io.raftmq.client.GroupDescription.Progress;
import io.raftmq.client.OffsetMove;
import io.raftmq.client.StartFrom;
import io.raftmq.client.TopicPartition;
import io.raftmq.client.cli.support.Json;
import io.raftmq.client.cli.support.Shown;
import io.raftmq.client.cli.support.Table;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/** Resets a group in a topic, or previews that, and prints the old and new positions. */
record ResetRun(RootCommand root, Admin admin, String group, String topic, boolean dryRun) {

    void all(StartFrom to) {
        print(dryRun ? admin.previewReset(group, topic, to) : apply(() -> admin.resetOffset(group, topic, to)));
    }

    void skip() {
        print(
                dryRun
                        ? admin.previewReset(group, topic, StartFrom.latest())
                        : apply(() -> admin.skipBacklog(group, topic)));
    }

    void one(int partition, StartFrom to) {
        TopicPartition at = new TopicPartition(topic, partition);
        print(
                dryRun
                        ? List.of(admin.previewReset(group, at, to))
                        : apply(() -> Map.of(at, admin.resetOffset(group, at, to))));
    }

    void one(int partition, long offset) {
        TopicPartition at = new TopicPartition(topic, partition);
        List<OffsetMove> moves = dryRun
                ? List.of(admin.previewReset(group, at, offset))
                : apply(() -> Map.of(at, admin.resetOffset(group, at, offset)));
        print(moves);
        long nearest = moves.get(0).offset();
        if (nearest != offset) {
            root.warn(at + " has no offset " + offset + "; the nearest is " + nearest);
        }
    }

    private List<OffsetMove> apply(Supplier<Map<TopicPartition, Long>> reset) {
        return apply(admin, group, topic, reset);
    }

    static List<OffsetMove> apply(Admin admin, String group, String topic, Supplier<Map<TopicPartition, Long>> reset) {
        Map<TopicPartition, Progress> before = new HashMap<>();
        admin.groupProgress(group, topic).forEach(progress -> before.put(progress.partition(), progress));
        List<OffsetMove> moves = new ArrayList<>();
        // The default is for a partition that was added in between.
        reset.get()
                .forEach((at, offset) -> moves.add(
                        new OffsetMove(before.getOrDefault(at, new Progress(at, -1, 0, offset, 0, -1)), offset)));
        moves.sort(Comparator.comparing(OffsetMove::partition, Positions.BY_PARTITION));
        return moves;
    }

    private void print(List<OffsetMove> moves) {
        root.print(shown(moves, dryRun));
    }

    static Shown shown(List<OffsetMove> moves, boolean dryRun) {
        Table table = new Table("TOPIC", "PARTITION", "OFFSET", "LAG", "OLD OFFSET", "OLD LAG");
        List<Object> rows = new ArrayList<>();
        for (OffsetMove move : moves) {
            Progress before = move.before();
            String topic = move.partition().topic();
            int partition = move.partition().partition();
            table.row(topic, partition, move.offset(), move.lag(), before.offset(), before.lag());
            rows.add(Json.map(
                    "topic", topic,
                    "partition", partition,
                    "offset", move.offset(),
                    "lag", move.lag(),
                    "oldOffset", before.offset(),
                    "oldLag", before.lag(),
                    "dryRun", dryRun));
        }
        return Shown.of(table + (dryRun ? "\ndry run: nothing was changed" : ""), rows);
    }
}
