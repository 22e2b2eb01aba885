/** Counts of what became of the messages that a group has finished with. */
@NullMarked
package io.raftmq.broker.partition.model.ledger;

import org.jspecify.annotations.NullMarked;
