package io.raftmq.meta.state;

import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.SubscribeRequest;
import io.raftmq.meta.model.ConsumerGroup;
import io.raftmq.meta.model.MetaException;

/** Decides whether a member may join a group that has another protocol or mode. */
final class GroupModeRules {

    private GroupModeRules() {}

    /** The group that the member joins. */
    static ConsumerGroup admit(ConsumerGroup known, SubscribeRequest request) {
        if (known.classic()) {
            throw new MetaException(
                    ErrorCode.WRONG_GROUP_MODE,
                    "group " + known.name() + " belongs to RocketMQ clients: use another group, or delete it first");
        }
        if (known.mode() != request.getMode()) {
            throw new MetaException(
                    ErrorCode.WRONG_GROUP_MODE,
                    "group " + known.name() + " has mode " + known.mode() + ", not " + request.getMode()
                            + ": use another group, or delete it first");
        }
        return known.joined();
    }
}
