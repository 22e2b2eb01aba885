/** The requests of RocketMQ consumers: membership, pulls and offsets. */
@NullMarked
package io.raftmq.broker.gateway.remoting.consume;

import org.jspecify.annotations.NullMarked;
