package io.raftmq.broker.gateway.remoting.consume;

import io.raftmq.broker.gateway.remoting.cluster.Registration;
import io.raftmq.broker.gateway.remoting.context.GatewayContext;
import io.raftmq.broker.gateway.remoting.session.ClientConnection;
import io.raftmq.broker.gateway.remoting.session.RefusalReporter;
import io.raftmq.broker.metrics.Refusal;
import io.raftmq.client.wire.proto.GatewayConsumer;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Reports a client id that several processes use in one consumer group, for as long as they do. Thread-safe. */
final class DuplicateIds {
    private static final Duration RECHECK = Duration.ofSeconds(1);

    private final GatewayContext context;
    private final RefusalReporter reporter;

    /** The last duplicate id of each group. */
    private final Map<String, String> reported = new ConcurrentHashMap<>();

    DuplicateIds(GatewayContext context, RefusalReporter reporter) {
        this.context = context;
        this.reporter = reporter;
        context.every(RECHECK, context.node().loops().next(), this::recheck);
    }

    /** After each heartbeat. A client may replace a connection without closing it, so only a heartbeat on the older one shows a second process. */
    void check(String id, GatewayConsumer consumer, ClientConnection sender) {
        List<Registration> processes = context.relay().processes(consumer.getGroup(), id).stream()
                .sorted(Comparator.comparingLong(
                                (Registration each) -> each.client().getSinceMs())
                        .thenComparingLong(each -> each.client().getConnection()))
                .dropWhile(each -> each.client().getConnection() != sender.number()
                        || !each.client().getAddress().equals(sender.address()))
                .toList();
        if (processes.size() > 1) {
            reporter.report(
                    Refusal.Kind.DUPLICATE_CLIENT,
                    consumer.getGroup(),
                    "",
                    id,
                    processes.size() + " connections use the same client id in this group, among them "
                            + processes.get(0).client().getAddress() + " and "
                            + processes.get(1).client().getAddress()
                            + (consumer.getBroadcast()
                                    ? "; on one host they overwrite each other's offset file"
                                    : "; they take the same queues and locks, and each processes the same messages"));
            reported.put(consumer.getGroup(), id);
        }
    }

    private void recheck() {
        reported.forEach((group, id) -> {
            if (context.relay().processes(group, id).size() <= 1 && reported.remove(group, id)) {
                context.node().refusals().resolved(Refusal.Kind.DUPLICATE_CLIENT, group, "");
            }
        });
    }
}
