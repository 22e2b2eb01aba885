/** Sends, recalls and transactions. */
@NullMarked
package io.raftmq.broker.gateway.grpc.send;

import org.jspecify.annotations.NullMarked;
