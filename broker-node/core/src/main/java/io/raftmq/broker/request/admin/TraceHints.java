package io.raftmq.broker.request.admin;

import io.raftmq.broker.partition.model.ledger.Disposition;
import io.raftmq.broker.partition.query.GroupLedgers;
import io.raftmq.client.wire.FilterSyntax;
import io.raftmq.client.wire.SystemTopic;
import io.raftmq.client.wire.proto.GroupPlace;
import io.raftmq.client.wire.proto.GroupStory;
import io.raftmq.meta.model.ConsumerGroup;
import io.raftmq.meta.model.MetadataImage;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Tells the client of a trace where to look for what the message's partition does not record: filters, and classic consumers' copies. */
final class TraceHints {
    private TraceHints() {}

    static GroupStory add(GroupStory story, MetadataImage image, long topicUid, long offset, GroupLedgers ledgers) {
        GroupStory.Builder hinted = story.toBuilder();
        ConsumerGroup group = image.groups().get(story.getGroup());
        boolean hadClassic = group != null && (group.classic() || group.takenOver());
        if (group != null) {
            hinted.setClassic(group.classic());
            // A POP consumer can send a message back too.
            (hadClassic ? Stream.of(SystemTopic.RETRY, SystemTopic.DEAD) : Stream.of(SystemTopic.RETRY))
                    .flatMap(kind -> image.topic(kind.of(group.name())).stream())
                    .forEach(topic -> hinted.addCopyTopicsBuilder()
                            .setName(topic.name())
                            .setUid(topic.uid())
                            .setPartitions(topic.partitions()));
        }
        if (story.getPlace() == GroupPlace.PLACE_COMMITTED
                || (hadClassic && story.getPlace() == GroupPlace.PLACE_DONE)) {
            hinted.setFilteredNearby(
                    ledgers.dispositionsAt(story.getGroup(), offset).contains(Disposition.FILTERED));
            if (group != null) {
                image.topic(topicUid).ifPresent(topic -> hinted.addAllFilters(filters(group, topic.name())));
            }
        }
        return hinted.build();
    }

    private static Set<String> filters(ConsumerGroup group, String topic) {
        Set<String> filters = new TreeSet<>(group.sets().filtersOf(topic));
        filters.add(group.subscriptions().getOrDefault(topic, FilterSyntax.ALL));
        return filters.contains(FilterSyntax.ALL) ? Set.of() : filters;
    }
}
