/** A partition's state: how committed records are replayed into it, and how it is persisted and loaded. */
@NullMarked
package io.raftmq.broker.partition.state;

import org.jspecify.annotations.NullMarked;
