/** The part of a partition's log that is in the object store. */
@NullMarked
package io.raftmq.broker.partition.model.tier;

import org.jspecify.annotations.NullMarked;
