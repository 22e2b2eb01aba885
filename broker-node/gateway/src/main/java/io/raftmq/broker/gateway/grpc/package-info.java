/** The gateway for RocketMQ 5's gRPC clients. See docs/internals/grpc-gateway.md. */
@NullMarked
package io.raftmq.broker.gateway.grpc;

import org.jspecify.annotations.NullMarked;
