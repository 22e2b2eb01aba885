/** Topics, routes and assignments. */
@NullMarked
package io.raftmq.broker.gateway.grpc.route;

import org.jspecify.annotations.NullMarked;
