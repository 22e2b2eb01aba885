/** What a gateway knows about the other nodes' gateways and about the clients connected to any of them. Nothing here is replicated. */
@NullMarked
package io.raftmq.broker.gateway.remoting.cluster;

import org.jspecify.annotations.NullMarked;
