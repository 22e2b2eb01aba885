package io.raftmq.rocketmq.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Compares acknowledged sends with each group's deliveries. A body is a stream's name, a colon and a sequence number. */
final class SwitchLedger {
    private final Map<String, Set<String>> acknowledged = new TreeMap<>();
    /** By group, in the order of first delivery. */
    private final Map<String, Set<String>> delivered = new TreeMap<>();

    private final Map<String, List<String>> orderedStreams = new TreeMap<>();

    /** A stream must wait for each send before the next. */
    synchronized void addStream(String stream) {
        acknowledged.put(stream, new LinkedHashSet<>());
    }

    /** Returns the group's listener. It must get every stream, and these in order. */
    synchronized Consumer<String> addGroup(String group, String... inOrder) {
        Set<String> bodies = new LinkedHashSet<>();
        delivered.put(group, bodies);
        orderedStreams.put(group, List.of(inOrder));
        return body -> {
            synchronized (this) {
                bodies.add(body);
            }
        };
    }

    synchronized void acknowledged(String stream, String body) {
        acknowledged.get(stream).add(body);
    }

    /** Waits until each stream has sent this many more messages. */
    void awaitSends(int more) throws Exception {
        for (var before : counts().entrySet()) {
            Fixture.await(
                    "sends of " + before.getKey(), () -> counts().get(before.getKey()) >= before.getValue() + more);
        }
    }

    /** Waits until each group has all that is acknowledged now. */
    void awaitDeliveries() throws Exception {
        for (String body : allAcknowledged()) {
            for (String group : orderedStreams.keySet()) {
                Fixture.await(body + " in group " + group, () -> isDelivered(group, body));
            }
        }
    }

    /** A send that failed may be stored at any later time, so only acknowledged ones have an order. */
    synchronized void checkOrder() {
        orderedStreams.forEach((group, streams) -> streams.forEach(stream -> {
            Set<String> sent = acknowledged.get(stream);
            assertThat(delivered.get(group).stream().filter(sent::contains).toList())
                    .as("%s in group %s", stream, group)
                    .isEqualTo(List.copyOf(sent));
        }));
    }

    synchronized Map<String, Integer> counts() {
        Map<String, Integer> counts = new TreeMap<>();
        acknowledged.forEach((stream, bodies) -> counts.put(stream, bodies.size()));
        return counts;
    }

    synchronized List<String> allAcknowledged() {
        return acknowledged.values().stream().flatMap(Set::stream).toList();
    }

    private synchronized boolean isDelivered(String group, String body) {
        return delivered.get(group).contains(body);
    }
}
