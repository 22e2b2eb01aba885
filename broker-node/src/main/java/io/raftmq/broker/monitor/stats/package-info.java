/**
 * Statistics: this node's report (NODE_STATS), the cluster-wide snapshot built from one report per node, and an hour of samples.
 * Start at {@link io.raftmq.broker.monitor.stats.Stats}. Callers check permissions.
 */
@NullMarked
package io.raftmq.broker.monitor.stats;

import org.jspecify.annotations.NullMarked;
