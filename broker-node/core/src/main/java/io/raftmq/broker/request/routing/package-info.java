/** Implements {@link io.raftmq.broker.api.BrokerApi}: serves a request on this node, or forwards it to the partition's leader. */
@NullMarked
package io.raftmq.broker.request.routing;

import org.jspecify.annotations.NullMarked;
