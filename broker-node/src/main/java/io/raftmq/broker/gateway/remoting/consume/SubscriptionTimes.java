package io.raftmq.broker.gateway.remoting.consume;

import io.raftmq.broker.gateway.remoting.cluster.ClientDirectory;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Since when the groups that have members subscribe to each of their topics, by this node's clock. Thread-safe. */
final class SubscriptionTimes {
    private final Map<String, Map<String, Long>> byGroup = new ConcurrentHashMap<>();

    void update(String group, List<ClientDirectory.Member> members, long nowMs) {
        Map<String, Long> before = byGroup.getOrDefault(group, Map.of());
        Map<String, Long> times = new HashMap<>();
        members.forEach(member -> member.consumer()
                .getSubscriptionsList()
                .forEach(each -> times.computeIfAbsent(each.getTopic(), topic -> before.getOrDefault(topic, nowMs))));
        if (times.isEmpty()) {
            byGroup.remove(group);
        } else {
            byGroup.put(group, times);
        }
    }

    /** 0 if no member subscribes to it. */
    long of(String group, String clientTopic) {
        return byGroup.getOrDefault(group, Map.of()).getOrDefault(clientTopic, 0L);
    }
}
