/** The list of a node's gateways. Each protocol has a package below this one. */
@NullMarked
package io.raftmq.broker.gateway;

import org.jspecify.annotations.NullMarked;
