package io.raftmq.store.raft.sim;

/** What must hold in every history. */
enum Invariant {
    ONE_LEADER("one leader per term"),
    COMMITTED_ENTRY("a committed entry is never lost or changed"),
    DURABLE("what a replica acknowledges or acts on is durable, and a committed entry is so on a quorum"),
    VOTE("a vote is durable, final and given only to a candidate with a log as recent"),
    STALE_TERM("a replica accepts nothing from an earlier term"),
    SENT_COMMIT("a commit index that is sent was committed"),
    BARRIER("a barrier needs a quorum after the call, and misses no committed entry"),
    CONFIGURATION("a replica acts on the last configuration in its log, and reports only committed ones"),
    JOINING("a replica that starts empty takes no part before its join point allows it"),
    PROPOSAL("a proposal is applied at most once, in its term, and not after a certain failure"),
    RETENTION("a committed entry stays readable until it is trimmed"),
    ONE_INSTALL("a replica runs one install at a time"),
    STATE_HASH("equal state hash at equal index"),
    MAJORITY_COMMITS("any live majority commits within a bound"),
    STEPS_DOWN("a leader without a quorum steps down within a bound"),
    CATCHES_UP("every reachable member catches up within a bound"),
    STOPS("a node stops and starts within a bound"),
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
