package io.raftmq.broker.tool.migrate;

import io.raftmq.client.Admin;
import io.raftmq.client.ClientOptions;

/** Replaces the checkpoint of a topic's first partition. */
public record Checkpoints(Admin admin, ClientOptions options) {
    public void erase(String topic) {
        try (Target target = new Target(admin, options)) {
            new TargetPartition(target, admin.describeTopic(topic).orElseThrow(), 0)
                    .commit(target.checkpointGroup(), 0, "");
        }
    }

    /** By one of 0.2.0, for queue {@code a:0}. */
    public void set(String topic, long next, long sequence, long offset) {
        try (Target target = new Target(admin, options)) {
            new TargetPartition(target, admin.describeTopic(topic).orElseThrow(), 0)
                    .checkpoint(Position.parse("1 " + next + " 0 " + sequence + " " + offset + " -1 false a:0"));
        }
    }
}
