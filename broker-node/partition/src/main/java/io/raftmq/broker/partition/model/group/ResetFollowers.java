package io.raftmq.broker.partition.model.group;

import java.util.List;
import java.util.stream.Stream;

/**
 * The clients of a classic group whose positions are from after its last reset.
 *
 * @param generation tells resets apart
 * @param staleEnd no earlier position lies beyond this offset
 * @param sinceMs group time at which the reset ended
 * @param clients hashes of client ids or connections, oldest first
 */
public record ResetFollowers(long generation, long staleEnd, long sinceMs, List<Integer> clients) {
    /** Earlier positions may be of a deleted topic, or of a history that a recovery has lost. */
    public static final long UNBOUNDED = Long.MAX_VALUE;

    public ResetFollowers {
        clients = List.copyOf(clients);
    }

    public ResetFollowers with(int client) {
        return new ResetFollowers(
                generation,
                staleEnd,
                sinceMs,
                Stream.concat(clients.stream(), Stream.of(client)).toList());
    }

    public ResetFollowers withoutOldest() {
        return new ResetFollowers(generation, staleEnd, sinceMs, clients.subList(1, clients.size()));
    }
}
