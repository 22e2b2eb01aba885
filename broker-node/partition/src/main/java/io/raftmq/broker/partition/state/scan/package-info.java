/** Scans of a partition's queue and of a group's dead letters. */
@NullMarked
package io.raftmq.broker.partition.state.scan;

import org.jspecify.annotations.NullMarked;
