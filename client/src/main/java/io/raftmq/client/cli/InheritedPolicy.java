package io.raftmq.client.cli;

import io.raftmq.client.Admin;
import io.raftmq.client.NodeSettings;
import io.raftmq.client.PartitionUsage;
import io.raftmq.client.RaftMqException;
import io.raftmq.client.TopicDescription;
import io.raftmq.client.cli.support.Shown;
import io.raftmq.client.ops.TopicOps;
import io.raftmq.client.ops.UsageTotals;
import io.raftmq.client.ops.json.Json;
import io.raftmq.client.ops.json.TopicJson;
import java.util.Locale;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The disk-full policy of a topic that sets none. It is a setting of each partition's leader. */
final class InheritedPolicy {
    private InheritedPolicy() {}

    /** The topic's description with that policy, unless it is tiered: a full disk then deletes nothing. */
    static Shown describe(Admin admin, TopicDescription topic, @Nullable UsageTotals usage) {
        PartitionUsage.Tier tier = usage == null ? null : usage.tier();
        boolean tiered = topic.settings().localRetention() != null || (tier != null && tier.archivedBytes() > 0);
        String policy = topic.settings().diskFullPolicy() == null && !tiered ? ofLeaders(admin, topic) : null;
        var described = TopicOps.describe(admin, topic);
        return Shown.of(
                Descriptions.text(described, policy),
                Json.plus(TopicJson.TOPIC.json(described), "inheritedDiskFullPolicy", policy));
    }

    private static String ofLeaders(Admin admin, TopicDescription topic) {
        try {
            String policies = topic.partitions().stream()
                    .map(TopicDescription.Partition::leader)
                    .distinct()
                    .filter(LiveNodes.of(admin.describeCluster())::contains)
                    .map(node -> admin.nodeSettings(node)
                            .get("disk.full.policy")
                            .map(NodeSettings.Entry::value)
                            .orElse("delete")
                            .toUpperCase(Locale.ROOT))
                    .distinct()
                    .sorted()
                    .collect(Collectors.joining(" or "));
            return policies.isEmpty() ? "UNKNOWN" : policies;
        } catch (RaftMqException e) {
            return "UNKNOWN"; // such as for a user who may not read settings
        }
    }
}
