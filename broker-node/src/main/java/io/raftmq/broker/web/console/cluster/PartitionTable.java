package io.raftmq.broker.web.console.cluster;

import static io.raftmq.broker.web.console.view.Cell.badge;
import static io.raftmq.broker.web.console.view.Cell.buttons;
import static io.raftmq.broker.web.console.view.Cell.bytes;
import static io.raftmq.broker.web.console.view.Cell.count;
import static io.raftmq.broker.web.console.view.Cell.rate;
import static io.raftmq.broker.web.console.view.Cell.text;

import io.raftmq.broker.monitor.stats.PartitionStats;
import io.raftmq.broker.web.console.view.Button;
import io.raftmq.broker.web.console.view.Cell;
import io.raftmq.broker.web.console.view.Links;
import io.raftmq.broker.web.console.view.Table;
import io.raftmq.broker.web.console.view.Tone;
import io.raftmq.meta.model.Replica;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Lists partitions with their replicas' lag, for a topic or a node. */
public final class PartitionTable {
    private PartitionTable() {}

    public static Table of(Stream<PartitionStats> partitions) {
        Table table = new Table(
                "partitions",
                "col.partitions",
                "partitions.empty",
                "col.partition",
                "col.status",
                "col.leader",
                "col.replicas",
                "col.replicaLag",
                "col.firstOffset",
                "col.endOffset",
                "col.size",
                "col.in",
                "");
        partitions.forEach(partition -> {
            String replicas = ids(partition.placement().replicas());
            boolean moving = partition.placement().moving();
            Object[] which = {"topic", partition.topic(), "partition", partition.partition()};
            Button move = moving
                    ? NodeActions.CANCEL_MOVE.button(which)
                    : NodeActions.MOVE.button(
                            "topic", partition.topic(), "partition", partition.partition(), "to", replicas);
            table.row(
                    name(partition.topic(), partition.partition()),
                    status(partition),
                    partition.isMissing() ? Cell.NONE : text(partition.leader()).to(Links.node(partition.leader())),
                    text(moving ? replicas + " → " + ids(partition.placement().goal()) : replicas),
                    count(partition.report().getFollowersList().stream()
                            .mapToLong(follower -> Math.max(0, follower.getEntries()))
                            .max()
                            .orElse(0)),
                    count(partition.report().getLogStartOffset()),
                    count(partition.report().getEndOffset()),
                    bytes((double) partition.report().getBytes()),
                    rate(partition.rates().messagesIn()),
                    partition.placement().replicas().size() > 1
                            ? buttons(move, NodeActions.TRANSFER.button(which))
                            : buttons(move));
        });
        return table;
    }

    static Cell name(String topic, int partition) {
        return text(topic + "/" + partition).to(Links.topic(topic));
    }

    private static Cell status(PartitionStats partition) {
        if (partition.isMissing()) {
            return badge(Tone.BAD, "status.noLeader");
        } else if (partition.placement().moving()) {
            return badge(Tone.INFO, "status.moving");
        }
        return partition.isUnderReplicated()
                ? badge(Tone.WARN, "status.underReplicated")
                : badge(Tone.GOOD, "status.inSync");
    }

    private static String ids(List<Replica> replicas) {
        return replicas.stream()
                .map(replica -> Integer.toString(replica.node()))
                .collect(Collectors.joining(","));
    }
}
