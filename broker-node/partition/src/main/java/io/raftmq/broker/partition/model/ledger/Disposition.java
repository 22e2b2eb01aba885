package io.raftmq.broker.partition.model.ledger;

/** What became of a message that a group has finished with. The codes are stored. */
public enum Disposition {
    BEFORE_START(0),
    ACKNOWLEDGED(1),
    COMMITTED(2),
    DEAD_LETTERED(3),
    FILTERED(4),
    EXPIRED(5),
    SKIPPED(6),
    DELETED_BY_RETENTION(7),
    DELETED_FOR_SPACE(8),
    LOST(9),
    UNKNOWN(10);

    private final int code;

    Disposition(int code) {
        this.code = code;
    }

    public int code() {
        return code;
    }
}
