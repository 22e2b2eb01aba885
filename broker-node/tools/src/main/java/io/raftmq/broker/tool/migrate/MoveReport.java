package io.raftmq.broker.tool.migrate;

import io.raftmq.broker.gateway.common.TopicNames;
import io.raftmq.client.cli.support.Shown;
import io.raftmq.client.cli.support.Table;
import io.raftmq.client.ops.json.Json;
import io.raftmq.client.wire.text.Counts;
import java.util.ArrayList;
import java.util.List;

/** The output of {@code migrate group}. */
final class MoveReport {
    private final Table table = new Table("TOPIC", "QUEUE", "SOURCE OFFSET", "PARTITION", "OFFSET", "REPEATS");
    private final List<Object> rows = new ArrayList<>();

    MoveReport(List<Move> moves, List<LiteMove> liteMoves) {
        for (Move move : moves) {
            add(
                    move.link().queue().toString(),
                    move.sourceOffset(),
                    move.link().partition(),
                    move.offset(),
                    move.repeats());
        }
        liteMoves.forEach(move -> add("all", -1, move.partition(), move.offset(), move.repeats()));
    }

    private void add(String queue, long sourceOffset, TargetPartition partition, long offset, long repeats) {
        String topic = TopicNames.toClient(partition.topic().name());
        table.row(topic, queue, sourceOffset < 0 ? "-" : sourceOffset, partition.partition(), offset, repeats);
        rows.add(Json.map(
                "topic", topic,
                "queue", queue,
                "sourceOffset", sourceOffset,
                "partition", partition.partition(),
                "offset", offset,
                "repeats", repeats));
    }

    Shown shown(String group, String clients, int unfinished) {
        return Shown.of(
                table + "\nGroup " + group + " has moved, for " + clients + " clients"
                        + (unfinished == 0 ? "" : ", with " + Counts.of(unfinished, "unfinished message"))
                        + ". Start its consumers with RaftMQ's address, and keep the mirror running.",
                Json.map("group", group, "offsets", rows, "clients", clients, "unfinished", unfinished));
    }
}
