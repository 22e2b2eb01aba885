package io.raftmq.broker.partition.model.group;

/**
 * A classic group's state in a partition. It is stored as a {@link CommittedOffset} with {@link #EPOCH}, whose note holds the rest.
 *
 * @param resetPending the offset was reset, and nobody has pulled from there yet. RocketMQ clients do not say which reset they
 *     know of, so until then every commit may be an older one
 * @param holder the client that last took the lock and has not released it; empty if none
 */
public record ClassicQueue(long offset, long resets, boolean resetPending, String holder) {
    /** Below every epoch that the metadata assigns, and above that of native pull consumers, which it fences. */
    public static final long EPOCH = 1;

    private static final String CURRENT = "current;";
    private static final String PENDING = "pending;";

    /** Also reads what a reset, a clone or a native pull consumer stored before the first RocketMQ client came. */
    public static ClassicQueue of(CommittedOffset stored) {
        String note = stored.epoch() == EPOCH ? stored.metadata() : "";
        return new ClassicQueue(
                stored.offset(),
                stored.resets(),
                stored.resets() > 0 && !note.startsWith(CURRENT),
                note.substring(note.indexOf(';') + 1));
    }

    static String noteAfterReset(CommittedOffset stored) {
        boolean classic = stored.epoch() == EPOCH
                && (stored.metadata().startsWith(CURRENT) || stored.metadata().startsWith(PENDING));
        return classic ? PENDING + of(stored).holder() : "";
    }

    public CommittedOffset stored() {
        return new CommittedOffset(offset, EPOCH, resets, (resetPending ? PENDING : CURRENT) + holder);
    }

    public ClassicQueue at(long newOffset) {
        return new ClassicQueue(newOffset, resets, resetPending, holder);
    }

    public ClassicQueue heldBy(String client) {
        return new ClassicQueue(offset, resets, resetPending, client);
    }

    public ClassicQueue resetTo(long newOffset) {
        return new ClassicQueue(newOffset, resets + 1, true, holder);
    }

    public ClassicQueue resetSeen() {
        return new ClassicQueue(offset, resets, false, holder);
    }
}
