/** Message rates by topic and consumer group, measured from the offsets of the partitions that this node leads. */
@NullMarked
package io.raftmq.broker.monitor.traffic;

import org.jspecify.annotations.NullMarked;
