/** Values and limits that all layers of the partition state machine share. */
@NullMarked
package io.raftmq.broker.partition.model;

import org.jspecify.annotations.NullMarked;
