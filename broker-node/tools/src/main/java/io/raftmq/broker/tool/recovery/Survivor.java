package io.raftmq.broker.tool.recovery;

import io.raftmq.client.wire.proto.RecoveryEntries;
import io.raftmq.client.wire.proto.RecoveryGap;
import io.raftmq.client.wire.proto.RecoveryPlan;
import io.raftmq.client.wire.proto.RecoveryStatus;

/** A stopped node that takes part in a recovery. Every method can be repeated, and throws {@link RecoveryException}. */
public interface Survivor {
    RecoveryStatus status();

    /** The first entries that this node has for another one's gap; perhaps none. */
    RecoveryEntries read(RecoveryGap gap);

    /** Stores entries for a gap in this node's latest survey. */
    void fill(RecoveryEntries entries);

    /** Stores the plan, if the node is still as it was surveyed. From then on the node does not start until a plan is applied. */
    void prepare(RecoveryPlan plan);

    /** Carries out the prepared plan that leads to this cluster id. Every survivor must have prepared it. */
    void apply(String clusterId);

    /** Says that the recovery is over. */
    default void release() {}
}
