/** Starts, moves and stops the replicas of this node, and watches its disk. */
@NullMarked
package io.raftmq.broker.replica.host;

import org.jspecify.annotations.NullMarked;
