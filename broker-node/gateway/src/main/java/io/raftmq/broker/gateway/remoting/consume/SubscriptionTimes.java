package io.raftmq.broker.gateway.remoting.consume;

import io.raftmq.broker.gateway.remoting.cluster.ClientDirectory;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Since when groups and their live members subscribe to each of their topics, by this node's clock. Thread-safe. */
final class SubscriptionTimes {
    private final Map<String, Map<Key, Long>> byGroup = new ConcurrentHashMap<>();

    /** @param client empty for the group as a whole */
    private record Key(String client, String topic) {}

    void update(String group, List<ClientDirectory.Member> members, long nowMs) {
        Map<Key, Long> before = byGroup.getOrDefault(group, Map.of());
        Map<Key, Long> times = new HashMap<>();
        for (ClientDirectory.Member member : members) {
            for (var each : member.consumer().getSubscriptionsList()) {
                for (String client : List.of("", member.id())) {
                    times.computeIfAbsent(new Key(client, each.getTopic()), key -> before.getOrDefault(key, nowMs));
                }
            }
        }
        if (times.isEmpty()) {
            byGroup.remove(group);
        } else {
            byGroup.put(group, times);
        }
    }

    /** 0 if no member subscribes to it. */
    long of(String group, String clientTopic) {
        return of(group, "", clientTopic);
    }

    /** 0 if that member does not subscribe to it. */
    long of(String group, String client, String clientTopic) {
        return byGroup.getOrDefault(group, Map.of()).getOrDefault(new Key(client, clientTopic), 0L);
    }
}
