package io.raftmq.broker.gateway.remoting.consume;

import io.raftmq.broker.gateway.remoting.context.GatewayContext;
import io.raftmq.meta.model.MetadataImage;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The groups' canary properties as the gateway applies them. A change of one counts as a change of the group's members, so that
 * everything that is derived from them follows. Thread-safe.
 */
final class CanaryProperties {
    private static final Duration WATCH = Duration.ofMillis(250);

    private final GatewayContext context;
    /** Of the groups that have members. */
    private final Map<String, String> applied = new ConcurrentHashMap<>();

    private MetadataImage seen;

    /** Create it before the other listeners of the client directory. */
    CanaryProperties(GatewayContext context) {
        this.context = context;
        this.seen = context.node().api().image();
        context.clients().onGroupChange(this::apply);
        context.every(WATCH, context.node().loops().next(), this::watch);
    }

    /** Empty if the group has none. */
    String of(String group) {
        String property = applied.get(group);
        return property != null ? property : current(group);
    }

    private String current(String group) {
        return context.node().api().image().canaryPropertyOf(group);
    }

    private void apply(String group) {
        if (context.clients().members(group).isEmpty()) {
            applied.remove(group);
        } else {
            applied.put(group, current(group));
        }
    }

    @SuppressWarnings("ReferenceEquality") // an unchanged map is the same object
    private void watch() {
        MetadataImage before = seen;
        seen = context.node().api().image();
        if (before.groupSettings() != seen.groupSettings()) {
            context.clients().consumerGroups().stream()
                    .filter(group -> !of(group).equals(current(group)))
                    .forEach(context.clients()::refresh);
        }
    }
}
