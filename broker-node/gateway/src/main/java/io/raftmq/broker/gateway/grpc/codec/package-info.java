/** Translates messages, handles and errors between RocketMQ's gRPC protocol and the native one. No sockets or threads. */
@NullMarked
package io.raftmq.broker.gateway.grpc.codec;

import org.jspecify.annotations.NullMarked;
