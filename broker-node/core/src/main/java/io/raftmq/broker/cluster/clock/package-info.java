/** The cluster's time as one node sees it. */
@NullMarked
package io.raftmq.broker.cluster.clock;

import org.jspecify.annotations.NullMarked;
