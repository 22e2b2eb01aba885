package io.raftmq.store;

/** This replica is not, or is no longer, the leader of its Raft group. */
public final class NotLeaderException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public NotLeaderException(String message) {
        super(message);
    }
}
