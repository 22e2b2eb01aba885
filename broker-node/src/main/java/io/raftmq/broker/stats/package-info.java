/**
 * Statistics: this node's report (NODE_STATS), the cluster-wide snapshot built from one report per node, and an hour of samples.
 * Start at {@link io.raftmq.broker.stats.Stats}. Callers check permissions.
 */
@NullMarked
package io.raftmq.broker.stats;

import org.jspecify.annotations.NullMarked;
