/** The server-side consumer of a shared group, for front ends whose clients do not speak the native protocol. */
@NullMarked
package io.raftmq.broker.gateway.common.lease;

import org.jspecify.annotations.NullMarked;
