package io.raftmq.broker.request.common;

import io.raftmq.broker.api.Call;
import io.raftmq.broker.replica.runtime.LeaderContext;
import io.raftmq.broker.replica.runtime.PartitionOperation;
import io.raftmq.broker.replica.runtime.PartitionRuntime;

/** An operation that reports lag. It first lets the partition count its lite subscriptions, in steps between other requests. */
public record LagRead(Call call, PartitionRuntime partition, PartitionOperation read) implements PartitionOperation {
    @Override
    public void run(LeaderContext leader) {
        if (leader.machine().groups().lite().prepare()) {
            read.run(leader);
        } else if (call.isOpen()) {
            partition.resume(call, this);
        } else {
            call.abandon();
        }
    }
}
