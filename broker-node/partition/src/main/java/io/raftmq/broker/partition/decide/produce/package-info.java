/** The decisions about sends: deduplication, transactions, timers and backlog limits. */
@NullMarked
package io.raftmq.broker.partition.decide.produce;

import org.jspecify.annotations.NullMarked;
