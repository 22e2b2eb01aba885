/** Finds the message that an offset id names. */
@NullMarked
package io.raftmq.broker.gateway.remoting.lookup;

import org.jspecify.annotations.NullMarked;
