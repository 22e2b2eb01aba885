/** Read-only views of a partition's state. */
@NullMarked
package io.raftmq.broker.partition.query;

import org.jspecify.annotations.NullMarked;
