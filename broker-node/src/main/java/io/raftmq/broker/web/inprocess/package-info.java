/** Runs the client library inside the node, over {@link io.raftmq.broker.api.BrokerApi} instead of sockets. */
@NullMarked
package io.raftmq.broker.web.inprocess;

import org.jspecify.annotations.NullMarked;
