/** Fast failover: gets consumers going again soon after a node is lost. */
@NullMarked
package io.raftmq.broker.gateway.remoting.failover;

import org.jspecify.annotations.NullMarked;
