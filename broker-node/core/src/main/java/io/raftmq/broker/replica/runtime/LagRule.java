package io.raftmq.broker.replica.runtime;

import io.raftmq.client.wire.SystemTopic;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.model.Topic;

/**
 * What counts as one group's lag in one topic.
 *
 * @param countsUnstarted see {@link Subscribers#countsUnstarted}; a lite group has no subscription where it has not started
 * @param retryTopic whether the topic's delayed messages are the retries of this classic group
 */
public record LagRule(boolean subscribed, boolean countsUnstarted, boolean retryTopic) {
    /** For a group as if it subscribed to the topic. */
    public static final LagRule SUBSCRIBED = new LagRule(true, true, false);

    /** Takes a group by its name in the topic's partitions. */
    public static LagRule of(MetadataImage image, long topicUid, String group) {
        String topic = image.topic(topicUid).map(Topic::name).orElse("");
        return new LagRule(
                Subscribers.of(image, topicUid).test(group) && !MirrorGroups.includes(image, group),
                Subscribers.countsUnstarted(image.groups().get(group), topic)
                        && !image.settingsOf(group).attributes().lite().isSelective(),
                topic.equals(SystemTopic.RETRY.of(group)));
    }

    /** The lag among a partition's retained messages. */
    public long lag(boolean started, long unconsumed, long retained) {
        if (started) {
            return subscribed ? unconsumed : 0;
        }
        return countsUnstarted ? retained : 0;
    }

    /** The lag among a partition's delayed messages. */
    public long delayed(long pendingTimers) {
        return retryTopic ? pendingTimers : 0;
    }
}
