/** Connections of RocketMQ clients: framing, limits, and the dispatch of each request to its handler. */
@NullMarked
package io.raftmq.broker.gateway.remoting.session;

import org.jspecify.annotations.NullMarked;
