/** The gRPC server: connections, TLS, signatures, limits and calls. Only this package uses the gRPC library. */
@NullMarked
package io.raftmq.broker.gateway.grpc.session;

import org.jspecify.annotations.NullMarked;
