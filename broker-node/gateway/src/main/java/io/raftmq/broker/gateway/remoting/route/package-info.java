/** The name server's part: topics and the routes to them. */
@NullMarked
package io.raftmq.broker.gateway.remoting.route;

import org.jspecify.annotations.NullMarked;
