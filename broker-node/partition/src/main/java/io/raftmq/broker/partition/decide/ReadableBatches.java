package io.raftmq.broker.partition.decide;

import io.raftmq.broker.partition.model.QueueEntry;

/** Which batches a receive may lease. A lease must not run while its message is still being loaded from the archive. */
public interface ReadableBatches {
    ReadableBatches ALL = (batch, retry) -> true;

    /**
     * Whether the batch can be read without the object store. Asked only for a batch that the receive would otherwise lease or filter.
     *
     * @param retry whether it is wanted for a message that has failed before
     */
    boolean contains(QueueEntry batch, boolean retry);
}
