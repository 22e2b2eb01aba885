/**
 * The HTTP port: server, routes, login and limits. To serve something, add a route to the node's {@link
 * io.raftmq.broker.web.http.Router}:
 *
 * <pre>{@code
 * router.get("/api/v1/topics/{topic}", Need.OBSERVE,
 *         request -> WebResponse.json(request.admin().describeTopic(request.path("topic"))));
 * }</pre>
 *
 * The server has checked TLS, login, Host, CSRF and the route's {@link io.raftmq.broker.web.http.Need} before a handler runs. A
 * handler reports failure by throwing; {@link io.raftmq.broker.web.http.HttpError#of} chooses the status.
 */
@NullMarked
package io.raftmq.broker.web.http;

import org.jspecify.annotations.NullMarked;
