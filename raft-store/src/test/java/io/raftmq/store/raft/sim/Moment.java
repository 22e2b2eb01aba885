package io.raftmq.store.raft.sim;

/** The events on a node at which a fault can be aimed. Most open a window that is too short for a random time to hit. */
enum Moment {
    WRITE,
    FSYNC,
    VOTE_WRITE,
STATE_FLUSH,
    VOTE_ASKED,
    VOTE_GRANTED,
    ELECTED,
    ENTRIES_ACKNOWLEDGED,
    CONFIGURATION_SENT,
    JOINT_CONFIGURATION_SENT,
    TRUNCATION,
    INSTALL_BEGINS,
    STATE_REPLACED,
    TRIMMED,
    JOINED,
    READ_INDEX_ASKED,
    HANDOVER,
    ERASURE,
    REPLICA_STARTS;

    /** Told of each moment, on the thread that noticed it. */
    interface Listener {
        Listener NONE = (moment, node) -> {};

        void at(Moment moment, char node);
    }
}
