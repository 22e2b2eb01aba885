/** Reads and filters record batches from the log, off the event loops. */
@NullMarked
package io.raftmq.broker.replica.read;

import org.jspecify.annotations.NullMarked;
