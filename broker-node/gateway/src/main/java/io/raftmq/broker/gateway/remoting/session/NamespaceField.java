package io.raftmq.broker.gateway.remoting.session;

import io.raftmq.broker.gateway.common.GatewayServices;
import io.raftmq.broker.gateway.common.TopicNames;
import io.raftmq.broker.gateway.remoting.codec.Command;
import io.raftmq.broker.gateway.remoting.codec.RefusedException;
import io.raftmq.broker.gateway.remoting.codec.ResponseCode;
import io.raftmq.broker.metrics.Refusal;

/** The header field that a client sends after {@code setNamespaceV2}. */
final class NamespaceField {
    private static final int UNREGISTER_CLIENT = 35;
    private static final String REASON =
            "rocketmq.namespaces is on, and setNamespaceV2 does not separate topics; use setNamespace instead";

    private NamespaceField() {}

    /** @throws RefusedException if the cluster promises to keep namespaces apart, which it cannot do for this client */
    static void check(GatewayServices node, RefusalReporter reporter, Exchange exchange) {
        Command request = exchange.request();
        String namespace = request.text("ns", "");
        if (namespace.isEmpty()) {
            return;
        }
        String topic = TopicNames.toNative(request.text("topic", request.text("b", "")));
        String client = exchange.connection().clientId();
        if (!node.separatesNamespaces()) {
            node.namespaceClashes()
                    .used(
                            "rocketmq",
                            client,
                            namespace,
                            topic,
                            () -> exchange.image().topic(topic).isPresent() && exchange.maySee(topic));
        } else if (request.code() == Authenticator.ROUTE) {
            // A client hides why it got no route. With one, its send fails with the reason.
            reporter.report(
                    Refusal.Kind.INVALID,
                    "",
                    "",
                    client.isEmpty()
                            ? exchange.connection().remote().getAddress().getHostAddress()
                            : client,
                    "namespace '" + namespace + "': " + REASON);
        } else if (request.code() != UNREGISTER_CLIENT) {
            throw new RefusedException(ResponseCode.INVALID_PARAMETER, REASON);
        }
    }
}
