/** The shared parts that the gateway's request handlers are built from. */
@NullMarked
package io.raftmq.broker.gateway.remoting.context;

import org.jspecify.annotations.NullMarked;
