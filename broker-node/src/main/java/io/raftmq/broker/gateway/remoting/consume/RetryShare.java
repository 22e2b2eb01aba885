package io.raftmq.broker.gateway.remoting.consume;

import io.raftmq.broker.filter.Properties;
import io.raftmq.broker.gateway.common.TopicNames;
import io.raftmq.broker.gateway.remoting.codec.MessageFields;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A cohort's part of a retry topic that several cohorts read. A retry belongs to the first cohort that wants its original, or to
 * the very first if none does. The others wait before it until it is committed. No client is ever past an uncommitted retry that it
 * was not given, so any client's commit is safe, whatever happens to members and leaders.
 *
 * @param cohorts the selectors of each, by native topic name
 * @param own an index into them; -1 for a client that is not known as a member
 */
record RetryShare(List<Map<String, Set<Selector>>> cohorts, int own) {
    static final RetryShare NOTHING = new RetryShare(List.of(), -1);

    boolean contains(Properties retry) {
        String topic = retry.property(MessageFields.RETRY_TOPIC);
        for (int i = 0; topic != null && i < cohorts.size(); i++) {
            if (cohorts.get(i).getOrDefault(TopicNames.toNative(topic), Set.of()).stream()
                    .anyMatch(selector -> selector.filter().matches(retry))) {
                return i == own;
            }
        }
        return own == 0;
    }
}
