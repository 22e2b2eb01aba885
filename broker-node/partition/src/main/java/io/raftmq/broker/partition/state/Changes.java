package io.raftmq.broker.partition.state;

import io.raftmq.broker.partition.model.ProducerState;
import io.raftmq.broker.partition.model.QueueEntry;
import io.raftmq.broker.partition.model.broadcast.MemberChanges;
import io.raftmq.broker.partition.model.group.ConsumerGroup;
import io.raftmq.broker.partition.model.group.GroupChanges;
import io.raftmq.broker.partition.model.transaction.TransactionChanges;
import io.raftmq.client.wire.BatchIndex;
import io.raftmq.client.wire.BatchTraits;
import java.util.List;

/** Is told what a record changed; what must be stored is stored through it, and nothing is unless overridden. */
public interface Changes
        extends GroupChanges, DeadLetterChanges, KeyChanges, TransactionChanges, MemberChanges, StoryChanges {
    /** Stores nothing: for the leader's view of what was proposed and not yet applied. */
    Changes NONE = new Changes() {};

    default void producerPut(ProducerState producer) {}

    default void producerRemoved(long id) {}

    default void groupRemoved(ConsumerGroup group) {}

    /** Messages joined the queue; their traits, one a message, or none; the hashes of their keys and unique ids. */
    default void queued(QueueEntry entry, BatchTraits traits, List<BatchIndex.Entry> hashes) {}

    /** The rest of a batch is about to become the queue's first entry. */
    default void batchCut(QueueEntry rest, BatchTraits traits) {}

    /** Queue entries below {@code logStart} are gone. */
    default void trimmed(long logStart) {}

    /** The group has become dormant. */
    default void groupEvicted(ConsumerGroup group) {}

    /** The group is resident again. */
    default void groupWoken(ConsumerGroup group) {}
}
