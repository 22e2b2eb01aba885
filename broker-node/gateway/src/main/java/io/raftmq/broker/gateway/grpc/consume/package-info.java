/** Group membership, receives, acks and lease renewal. */
@NullMarked
package io.raftmq.broker.gateway.grpc.consume;

import org.jspecify.annotations.NullMarked;
