package io.raftmq.meta.record;

import io.raftmq.meta.model.QueuedMove;
import io.raftmq.meta.proto.QueuedMoveValue;
import io.raftmq.store.GroupId;

/** Queued moves, as values of records and state. */
public final class QueuedMoveValues {
    private QueuedMoveValues() {}

    public static QueuedMoveValue of(QueuedMove move) {
        return key(move.id()).toBuilder()
                .addAllFrom(move.from())
                .addAllTo(move.to())
                .setMaxConcurrent(move.maxConcurrent())
                .build();
    }

    public static QueuedMoveValue key(GroupId id) {
        return QueuedMoveValue.newBuilder()
                .setUid(id.topicUid())
                .setPartition(id.partition())
                .build();
    }

    public static QueuedMove from(QueuedMoveValue value) {
        return new QueuedMove(
                new GroupId(value.getUid(), value.getPartition()),
                value.getFromList(),
                value.getToList(),
                value.getMaxConcurrent());
    }
}
