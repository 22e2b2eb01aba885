package io.raftmq.client.ops.json;

import static io.raftmq.client.ops.json.JsonType.ID;
import static io.raftmq.client.ops.json.JsonType.INT;
import static io.raftmq.client.ops.json.JsonType.MILLIS;
import static io.raftmq.client.ops.json.JsonType.TEXT;

import io.raftmq.client.ConfiguredTopic;
import io.raftmq.client.PartitionUsage;
import io.raftmq.client.TopicDescription;
import io.raftmq.client.TopicPartition;
import io.raftmq.client.ops.UsageTotals;
import io.raftmq.client.ops.json.SettingsJson.Absent;
import io.raftmq.client.settings.SettingRow;
import io.raftmq.client.settings.TopicTable;
import java.util.List;
import java.util.Map;

/** Topics and their partitions. */
public final class TopicJson {
    public record Placement(
            String topic,
            int partition,
            int leader,
            long term,
            List<Integer> replicas,
            List<Integer> targetReplicas,
            List<Integer> standbys) {}

    /** A cancelled move has no target nodes. */
    public record Move(TopicPartition partition, List<Integer> to) {}

    public record Transfer(TopicPartition partition, int leader) {}

    static final Shape<TopicPartition> PARTITION = new Shape<TopicPartition>()
            .with("topic", TEXT, TopicPartition::topic)
            .with("partition", INT, TopicPartition::partition);

    public static final Shape<Move> MOVE =
            new Shape<Move>().including(PARTITION, Move::partition).with("to", INT.list(), Move::to);

    public static final Shape<Transfer> TRANSFER =
            new Shape<Transfer>().including(PARTITION, Transfer::partition).with("leader", INT, Transfer::leader);

    public static final Shape<Placement> PLACEMENT = new Shape<Placement>("Placement")
            .with("topic", TEXT, Placement::topic)
            .with("partition", INT, Placement::partition)
            .with("leader", INT, Placement::leader)
            .with("term", ID, Placement::term)
            .with("replicas", INT.list(), Placement::replicas)
            .with("targetReplicas", INT.list(), Placement::targetReplicas)
            .optional("standbys", INT.list(), each -> each.standbys().isEmpty() ? null : each.standbys());

    private static final Shape<Map<String, String>> SETTINGS = SettingsJson.shape(
            "",
            TopicTable.CHANGE.rows(),
            SettingRow::name,
            row -> row.key().startsWith("local-retention") ? Absent.NULL : Absent.INITIAL);

    public static final Shape<ConfiguredTopic> TOPIC = new Shape<ConfiguredTopic>("Topic")
            .with("name", TEXT, each -> each.topic().name())
            .with("uid", TEXT, each -> Long.toHexString(each.topic().uid()))
            .including(SETTINGS, ConfiguredTopic::settings)
            .with("partitions", PLACEMENT.list(), each -> placements(each.topic()));

    private static final Shape<PartitionUsage.Tier> TIER = new Shape<PartitionUsage.Tier>("TierUsage")
            .with("localBytes", INT, PartitionUsage.Tier::localBytes)
            .with("archivedBytes", INT, PartitionUsage.Tier::archivedBytes)
            .with("unarchivedBytes", INT, PartitionUsage.Tier::unarchivedBytes)
            .with("uploadLagMs", MILLIS, PartitionUsage.Tier::uploadLag)
            .with("storeFailure", TEXT, PartitionUsage.Tier::storeFailure);

    private static final Shape<PartitionUsage> OFFSETS = new Shape<PartitionUsage>("TopicOffsets")
            .with("partition", INT, usage -> usage.partition().partition())
            .with("logStartOffset", ID, PartitionUsage::logStartOffset)
            .with("endOffset", ID, PartitionUsage::endOffset)
            .with("bytes", INT, PartitionUsage::bytes)
            .optional("tier", TIER.type(), PartitionUsage::tier);

    private static final Shape<PartitionUsage.Group> GROUP = new Shape<PartitionUsage.Group>("TopicGroup")
            .with("group", TEXT, PartitionUsage.Group::name)
            .with("lag", INT, PartitionUsage.Group::lag)
            .with("deadLetters", INT, PartitionUsage.Group::deadLetters);

    public static final Shape<UsageTotals> USAGE = new Shape<UsageTotals>()
            .with("messages", INT, UsageTotals::messages)
            .with("bytes", INT, UsageTotals::bytes)
            .optional("tier", TIER.type(), UsageTotals::tier)
            .with("offsets", OFFSETS.list(), UsageTotals::partitions)
            .with("groups", GROUP.list(), usage -> usage.groups().values());

    private TopicJson() {}

    public static List<Placement> placements(TopicDescription topic) {
        return topic.partitions().stream()
                .map(each -> new Placement(
                        topic.name(),
                        each.partition(),
                        each.leader(),
                        each.leaderTerm(),
                        each.replicas(),
                        each.targetReplicas(),
                        each.standbys()))
                .toList();
    }
}
