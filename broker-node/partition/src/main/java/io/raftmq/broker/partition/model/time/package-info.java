/** How a partition's group time relates to the clocks. */
@NullMarked
package io.raftmq.broker.partition.model.time;

import org.jspecify.annotations.NullMarked;
