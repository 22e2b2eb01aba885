/** The offsets and queue locks of classic groups. */
@NullMarked
package io.raftmq.broker.partition.decide.classic;

import org.jspecify.annotations.NullMarked;
