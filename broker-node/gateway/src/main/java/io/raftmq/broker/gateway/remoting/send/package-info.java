/** The requests of RocketMQ producers. */
@NullMarked
package io.raftmq.broker.gateway.remoting.send;

import org.jspecify.annotations.NullMarked;
