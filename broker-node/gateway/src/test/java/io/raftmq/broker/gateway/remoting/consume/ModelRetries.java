package io.raftmq.broker.gateway.remoting.consume;

import io.raftmq.broker.gateway.remoting.consume.ModelQueue.Message;
import io.raftmq.broker.partition.model.group.SendBacks;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Predicate;

/** The copies in the group's retry topic. That is another partition, which a recovery cuts at another moment. */
final class ModelRetries {
    /** @param cluster changes with each recovery */
    record Copy(int cluster, long position) {}

    /** @param originals of the lost copies that a listener must still see */
    record Loss(Copy first, List<Message> originals) {
        boolean includes(SendBacks.Entry entry) {
            return entry.target().cluster() == first.cluster() && entry.position() >= first.position();
        }
    }

    /** The originals by the position of their copies. What has survived one recovery is safe, and is not listed. */
    private final TreeMap<Long, Message> waiting = new TreeMap<>();

    private int cluster;
    private long end;

    Copy store(Message original) {
        waiting.put(end, original);
        return new Copy(cluster, end++);
    }

    void deliverOldest() {
        waiting.pollFirstEntry();
    }

    void waive(Predicate<Message> unwanted) {
        waiting.values().removeIf(unwanted);
    }

    Loss recover(int lostCopies) {
        end = Math.max(0, end - lostCopies);
        Loss loss = new Loss(
                new Copy(cluster++, end), List.copyOf(waiting.tailMap(end).values()));
        waiting.clear();
        return loss;
    }
}
