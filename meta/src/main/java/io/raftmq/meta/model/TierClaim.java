package io.raftmq.meta.model;

import java.util.List;

/**
 * The stamps that this cluster may have written to the tier's store. Each is committed before it is written.
 *
 * @param clusterId the cluster's id at the last change; a recovery since then may have lost later stamps
 * @param issued the last stamp of each recent writer, oldest first
 * @param confirmed the counter of the last stamp that is known to have reached the store; 0 if there is none
 * @param inherited the unknown stamp that the store had after the last recovery
 */
public record TierClaim(String clusterId, List<TierStamp> issued, long confirmed, TierStamp inherited) {
    public static final TierClaim NONE = new TierClaim("", List.of(), 0, TierStamp.NONE);

    public TierStamp latest() {
        return issued.isEmpty() ? TierStamp.NONE : issued.get(issued.size() - 1);
    }

    public boolean includes(TierStamp stamp) {
        return stamp.equals(TierStamp.NONE)
                || stamp.equals(inherited)
                || issued.stream().anyMatch(own -> own.writer() == stamp.writer() && own.counter() >= stamp.counter());
    }

    /** A recovered cluster may have a replica of the store that lacks the last stamps. */
    public long confirmedUnder(String currentId) {
        return clusterId.equals(currentId) ? confirmed : 0;
    }
}
