/** The RocksDB keys and values of a partition's tables. */
@NullMarked
package io.raftmq.broker.partition.format.layout;

import org.jspecify.annotations.NullMarked;
