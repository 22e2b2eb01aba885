package io.raftmq.broker.tool.migrate;

import io.raftmq.broker.gateway.common.TopicNames;
import io.raftmq.broker.replica.runtime.MirrorGroups;
import io.raftmq.client.TopicDescription;
import io.raftmq.client.wire.SystemTopic;
import io.raftmq.client.wire.proto.FetchOffsetResponse;
import java.util.Collection;
import java.util.Set;

/** Marks the topics that groups of the source have yet to read here, so that a full disk does not take their copies for consumed. */
final class UnmovedGroups {
    private UnmovedGroups() {}

    /** Sets, renews or clears the marks of these source topics. Partitions forget a mark that is not renewed for a week. */
    static void mark(Source source, Target target, Collection<String> topics) {
        SourceOffsets offsets = new SourceOffsets(source);
        Set<String> groups = source.groups().keySet();
        Journal journal = new Journal(target);
        for (String topic : topics) {
            // A retry topic has no other group that could consume it.
            if (!SystemTopic.RETRY.matches(topic)) {
                boolean unmoved = groups.stream()
                        .anyMatch(group -> offsets.reads(group, topic) && journal.find(group, topic) == null);
                target.admin().describeTopic(TopicNames.toNative(topic)).ifPresent(here -> mark(target, here, unmoved));
            }
        }
    }

    private static void mark(Target target, TopicDescription topic, boolean unmoved) {
        for (int number = 0; number < topic.partitions().size(); number++) {
            if (!Target.isOffline(topic, number)) {
                TargetPartition partition = new TargetPartition(target, topic, number);
                FetchOffsetResponse stored = partition.offsetOf(MirrorGroups.UNMOVED);
                if (unmoved || !stored.getMetadata().isEmpty()) {
                    partition.commit(MirrorGroups.UNMOVED, stored.getEndOffset(), unmoved ? "unmoved" : "");
                }
            }
        }
    }
}
