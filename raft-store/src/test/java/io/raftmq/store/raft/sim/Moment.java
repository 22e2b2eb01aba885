package io.raftmq.store.raft.sim;

/** The events on a node at which a fault can be aimed. Most open a window that is too short for a random time to hit. */
enum Moment {
    WRITE(1),
    FSYNC(1),
    VOTE_WRITE(2),
    STATE_FLUSH(2),
    VOTE_ASKED(1),
    VOTE_GRANTED(2),
    ELECTED(1),
    FIRST_COMMIT(1),
    ENTRIES_ACKNOWLEDGED(1),
    CONFIGURATION_SENT(1),
    JOINT_CONFIGURATION_SENT(3),
    TRUNCATION(3),
    CONFIGURATION_TRUNCATED(4),
    INSTALL_BEGINS(2),
    STATE_REPLACED(3),
    TRIMMED(2),
    JOINED(1),
    READ_INDEX_ASKED(1),
    HANDOVER(1),
    ERASURE(2),
    REPLICA_STARTS(1);

    /** How often a fault waits for it. */
    final int weight;

    Moment(int weight) {
        this.weight = weight;
    }

    /** Told of each moment, on the thread that noticed it. */
    interface Listener {
        Listener NONE = (moment, node) -> {};

        void at(Moment moment, char node);
    }
}
