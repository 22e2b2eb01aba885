package io.raftmq.store.raft.sim;

/** What must hold in every history. */
enum Invariant {
    ONE_LEADER("one leader per term"),
    COMMITTED_ENTRY("a committed entry is never lost or changed"),
    STATE_HASH("equal state hash at equal index"),
    MAJORITY_COMMITS("any live majority commits within a bound"),
    CATCHES_UP("every reachable member catches up within a bound"),
    HEALTHY_STAYS("a healthy replica is never quarantined"),
    LAST_MAJORITY("corruption never takes the last majority away");

    private final String text;

    Invariant(String text) {
        this.text = text;
    }

    AssertionError violated(String detail) {
        return new AssertionError("violated: " + text + ": " + detail);
    }
}
