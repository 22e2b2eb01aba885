package io.raftmq.broker.gateway.remoting.consume;

import io.raftmq.broker.gateway.remoting.consume.ModelQueue.Message;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** What listeners have seen in a group with canaries. A message's tag is its key. */
final class ModelDeliveries {
    /** Off in histories that make finished messages owed again. */
    boolean checksRepeats;

    boolean checksOrder;

    private final Map<ModelConsumer, Set<Message>> consumed = new HashMap<>();
    private final Map<ModelConsumer, Long> filters = new HashMap<>();
    private final Map<ModelConsumer, Set<Message>> handedWithFilter = new HashMap<>();
    private final Set<Message> committed = new HashSet<>();
    private final Map<ModelConsumer, Set<Message>> committedAtStart = new HashMap<>();
    private final Map<Long, Long> highest = new HashMap<>();
    private final Map<Integer, Message> last = new HashMap<>();
    private final Map<Integer, Message> newest = new HashMap<>();

    /** The consumer takes the queue. Before its first heartbeat it has no side, and is given the group's offset. */
    void began(ModelConsumer consumer, boolean known) {
        consumed.remove(consumer);
        excuseOtherOwners(consumer);
        committedAtStart.put(consumer, known ? Set.copyOf(committed) : Set.of());
    }

    /** As in RocketMQ, a member that has lost its queue to another may repeat any message until its own rebalance. */
    void excuseOtherOwners(ModelConsumer owner) {
        committedAtStart.keySet().removeIf(other -> !other.equals(owner) && other.filter == owner.filter);
    }

    void handed(ModelConsumer consumer, long filter, List<Message> messages) {
        handedWith(consumer, filter).addAll(messages);
        for (Message message : messages) {
            if (checksRepeats
                    && committedAtStart.getOrDefault(consumer, Set.of()).contains(message)) {
                throw new AssertionError(consumer.id + " repeats the committed message " + message);
            }
        }
    }

    /** A commit is for an effective filter, and says nothing of messages that the consumer got with another. */
    private Set<Message> handedWith(ModelConsumer consumer, long filter) {
        if (!Long.valueOf(filter).equals(filters.put(consumer, filter))) {
            handedWithFilter.remove(consumer);
        }
        return handedWithFilter.computeIfAbsent(consumer, absent -> new HashSet<>());
    }

    /** @param lostLock whether the client goes on from where it lost a lock. No broker can order such a delivery. */
    void consumed(ModelConsumer consumer, Message message, boolean lostLock) {
        consumed.computeIfAbsent(consumer, absent -> new HashSet<>()).add(message);
        if (lostLock) {
            newest.remove(message.tag);
            return;
        }
        last.put(message.tag, message);
        newest.merge(message.tag, message, (one, other) -> one.offset > other.offset ? one : other);
    }

    /** @param offset up to which the broker has accepted the commit */
    void committed(ModelConsumer consumer, long filter, long offset) {
        excuseOtherOwners(consumer);
        consumed.getOrDefault(consumer, Set.of()).stream()
                .filter(message -> message.offset < offset)
                .filter(handedWith(consumer, filter)::contains)
                .forEach(committed::add);
    }

    /**
     * A lite pull consumer's lower commit counts as a seek, as in RocketMQ, also if it comes from a former owner of the queue.
     *
     * @param groupOffset before the commit, once the last canary has gone; otherwise 0
     */
    void mayReturn(long filter, long offset, long groupOffset) {
        long before = Math.max(highest.merge(filter, offset, Math::max), highest.getOrDefault(0L, 0L));
        if (filter == 0 || offset < Math.max(before, groupOffset)) {
            committed.removeIf(message -> message.offset >= offset);
            committedAtStart.clear();
        }
    }

    /** Retention has deleted the messages before this offset, so no repeat can reach them. */
    void trimmed(long start) {
        newest.values().removeIf(message -> message.offset < start);
    }

    /** Nothing below the group's offset is delivered again, so a key must not be left at an older message. */
    void checkOrder(long groupOffset) {
        newest.forEach((key, message) -> {
            if (checksOrder && message.offset < groupOffset && !message.equals(last.get(key))) {
                throw new AssertionError("a key ends at " + last.get(key) + " instead of " + message);
            }
        });
    }
}
