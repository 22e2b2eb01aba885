package io.raftmq.broker.partition.decide;

import io.raftmq.broker.partition.model.group.ClassicQueue;
import io.raftmq.broker.partition.model.group.CommittedOffset;
import io.raftmq.client.wire.proto.ClassicPull;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A reset ends when one member pulls from its offset, but a former owner of the queue may still have a position from before it. A push
 * consumer may therefore pass the committed offset only once it has itself pulled from there. The same holds in a recreated topic and
 * after a split. This is only in the leader's memory, and clients without an id are not checked.
 */
final class FormerOwners {
    private static final int MAX_GROUPS = 256;
    private static final int MAX_CLIENTS = 64;

    /** Oldest first. */
    private final Map<String, Map<String, Position>> groups = new LinkedHashMap<>();

    private enum Position {
        CURRENT,
        REFUSED
    }

    /** From now on only this client's position is known to be valid. */
    void fenceAllBut(String group, String client) {
        groups.remove(group);
        groups.put(group, new HashMap<>());
        note(group, client, Position.CURRENT);
        if (groups.size() > MAX_GROUPS) {
            groups.remove(groups.keySet().iterator().next());
        }
    }

    /** Whether a push consumer's offset may be from before the reset, and would skip messages. */
    boolean isStale(String group, String client, long offset, long committed) {
        return offset > committed
                && !client.isEmpty()
                && groups.containsKey(group)
                && position(group, client) != Position.CURRENT;
    }

    /** Whether the pull may be served. Only push consumers are refused, since others may seek. */
    boolean admit(String group, ClassicPull pull, long offset, ClassicQueue queue, long logStart) {
        if (queue.offset() == CommittedOffset.NONE) {
            groups.remove(group); // the group was deleted
        }
        String client = pull.getClientId();
        boolean push = pull.getCommitOffset() > 0 || pull.getPrefetched();
        boolean stale = push && isStale(group, client, offset, Math.max(queue.offset(), logStart));
        note(group, client, stale ? Position.REFUSED : Position.CURRENT);
        return !stale;
    }

    /** For a client whose pull was refused, the reset is still pending. */
    ClassicQueue view(String group, String client, ClassicQueue queue) {
        return position(group, client) == Position.REFUSED
                ? new ClassicQueue(queue.offset(), queue.resets(), true, queue.holder(), queue.marks())
                : queue;
    }

    private @Nullable Position position(String group, String client) {
        return groups.getOrDefault(group, Map.of()).get(client);
    }

    /** A reader that cannot be listed ends the checks: it would later be taken for a former owner. */
    private void note(String group, String client, Position position) {
        Map<String, Position> clients = groups.get(group);
        if (clients == null) {
            return;
        }
        clients.put(client, position);
        if (client.isEmpty() || clients.size() > MAX_CLIENTS) {
            groups.remove(group);
        }
    }
}
