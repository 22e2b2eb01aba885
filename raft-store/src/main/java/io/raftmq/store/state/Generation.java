package io.raftmq.store.state;

import io.raftmq.store.GroupId;

/** A generation of a group's keys: a state that arrives from a peer begins the next. */
final class Generation {
    final int number;
    final byte[] prefix;
    final byte[] appliedKey;

    Generation(GroupId group, int number) {
        this.number = number;
        this.prefix = StateKeys.prefix(group, number);
        this.appliedKey = StateKeys.applied(group, number);
    }

    /** RocksDB's key for one of the group's. */
    byte[] key(byte[] ofGroup) {
        return StateKeys.join(prefix, ofGroup);
    }
}
