package io.raftmq.broker.gateway.common;

import io.raftmq.broker.metrics.Refusal;
import io.raftmq.client.wire.SystemTopic;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/** Reports a topic that this node's clients use under two namespaces while namespaces are ignored. Thread-safe. */
public final class NamespaceClashes {
    /** Clients ask for their routes every 30 s. */
    private static final long REMEMBER_NANOS = TimeUnit.MINUTES.toNanos(2);

    private static final long QUIET_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final int MAX_TOPICS = 10_000;

    private record Use(String namespace, long nanos, boolean clashed) {}

    private final Map<String, Use> lastUses = new ConcurrentHashMap<>();
    private final Consumer<Refusal> reports;
    private final LongSupplier nanos;

    NamespaceClashes(Consumer<Refusal> reports, LongSupplier nanos) {
        this.reports = reports;
        this.nanos = nanos;
    }

    /** @param counts whether the topic exists and the client may use it; asked only when there is something to record */
    public void used(String protocol, String client, String namespace, String topic, BooleanSupplier counts) {
        long now = nanos.getAsLong();
        Use last = lastUses.get(topic);
        if ((last != null && now - last.nanos < QUIET_NANOS && (last.clashed || last.namespace.equals(namespace)))
                || namespace.length() > SystemTopic.MAX_NAME_CHARS
                || topic.equals(TopicNames.TRACE)
                || !counts.getAsBoolean()) {
            return;
        }
        if (lastUses.size() > MAX_TOPICS) {
            lastUses.clear();
        }
        String other = last == null || now - last.nanos > REMEMBER_NANOS ? namespace : last.namespace;
        boolean clashed = !other.equals(namespace);
        lastUses.put(topic, new Use(namespace, now, clashed));
        if (clashed) {
            reports.accept(
                    new Refusal(
                            Refusal.Kind.INVALID,
                            protocol,
                            "",
                            topic,
                            client,
                            "the namespaces '" + other + "' and '" + namespace
                                    + "' share this topic, and get each other's messages",
                            "To separate them, consume the backlog and run raftmq config set rocketmq.namespaces=true. Classic clients need setNamespace instead of setNamespaceV2."));
        }
    }
}
