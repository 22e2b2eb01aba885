/** Backlog limits: each group's lag across a topic's partitions, and the refusal of sends above the limit. */
@NullMarked
package io.raftmq.broker.replica.backlog;

import org.jspecify.annotations.NullMarked;
