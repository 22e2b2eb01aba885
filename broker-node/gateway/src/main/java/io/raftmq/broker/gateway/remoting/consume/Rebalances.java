package io.raftmq.broker.gateway.remoting.consume;

import io.netty.channel.EventLoop;
import io.raftmq.broker.gateway.common.TopicNames;
import io.raftmq.broker.gateway.remoting.codec.Command;
import io.raftmq.broker.gateway.remoting.context.GatewayContext;
import io.raftmq.broker.gateway.remoting.session.ClientConnection;
import io.raftmq.broker.gateway.remoting.session.Exchange;
import io.raftmq.meta.model.ConsumerGroup;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.model.Topic;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Tells consumers to rebalance. Otherwise they would do so only every 20 s. Thread-safe; its state belongs to one event loop. */
public final class Rebalances {
    private static final int NOTIFY_CONSUMER_IDS_CHANGED = 40;
    private static final Duration WATCH_TOPICS = Duration.ofMillis(250);

    /**
     * When members are told of new queues. A 4.x client fetches a missing route in one rebalance and uses it in the next. Otherwise
     * a rebalance only helps after the client's next route poll, which is up to 30 s away.
     */
    private static final List<Integer> NEW_QUEUE_SECONDS = List.of(0, 1, 2, 5, 10, 15, 20, 25, 31);

    /** A client drops a queue up to 10 s after its offset moved, and takes it up again only in a rebalance. */
    private static final int QUEUE_DROPPED_MS = 11_000;

    /** When members are told that they have taken their group over. The node that they ask next may learn of it later. */
    private static final List<Integer> TAKEOVER_SECONDS = List.of(0, 1, 3);

    private static final int RETRY_MS = 1_000;
    private static final int MAX_REMINDERS = 10_000;

    private final GatewayContext context;
    private final EventLoop loop;
    private final Set<String> changed = ConcurrentHashMap.newKeySet();
    private final Set<String> unlocked = ConcurrentHashMap.newKeySet();
    private final Set<Reminder> reminders = ConcurrentHashMap.newKeySet();
    private MetadataImage seen;

    private record Reminder(ClientConnection connection, String group, int delayMs) {}

    Rebalances(GatewayContext context) {
        this.context = context;
        this.loop = context.node().loops().next();
        this.seen = context.node().api().image();
        context.every(WATCH_TOPICS, loop, this::watchTopics);
    }

    /** Every node sees a change of members, and tells those that are connected to it. */
    void membersChanged(String group) {
        coalesce(changed, group, () -> notifyConnected(group));
    }

    /** Only this node knows of it, and any member may be waiting for the lock. */
    void lockReleased(String group) {
        coalesce(
                unlocked,
                group,
                () -> context.clients().members(group).stream()
                        .flatMap(member -> context.relay().processes(group, member.id()).stream())
                        .forEach(process -> {
                            var unused = context.relay().send(process, notice(group), Duration.ZERO);
                        }));
    }

    void queueDropped(ClientConnection connection, String group) {
        remind(connection, group, QUEUE_DROPPED_MS);
    }

    /** Tells one client, after a delay. */
    void remind(ClientConnection connection, String group, int delayMs) {
        Reminder reminder = new Reminder(connection, group, delayMs);
        if (reminders.size() < MAX_REMINDERS && reminders.add(reminder)) {
            later(delayMs, () -> {
                reminders.remove(reminder);
                connection.sendOneWay(notice(group));
            });
        }
    }

    /** A client that gives up on a queue during a rebalance tries again only in the next one. */
    <T> CompletableFuture<T> remindUnlessWithin(
            int clientTimeoutMs, Exchange exchange, String group, CompletableFuture<T> response) {
        long start = System.nanoTime();
        return response.whenComplete((done, thrown) -> {
            if (TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start) > clientTimeoutMs * 0.9) {
                remind(exchange.connection(), group, RETRY_MS);
            }
        });
    }

    /** Each notice makes every member fetch the member list, so a larger group waits longer for further changes. */
    private void coalesce(Set<String> pending, String group, Runnable notify) {
        if (pending.add(group)) {
            int delayMs =
                    Math.min(1_000, 20 + 5 * context.clients().members(group).size());
            later(delayMs, () -> {
                pending.remove(group);
                notify.run();
            });
        }
    }

    @SuppressWarnings("ReferenceEquality") // an unchanged map is the same object
    private void watchTopics() {
        MetadataImage before = seen;
        MetadataImage now = context.node().api().image();
        seen = now;
        if (before.groups() != now.groups()) {
            context.clients().consumerGroups().stream()
                    .filter(group -> isClassic(now, group) && !isClassic(before, group))
                    .forEach(group ->
                            TAKEOVER_SECONDS.forEach(seconds -> later(seconds * 1_000, () -> notifyConnected(group))));
        }
        if (before.topics() == now.topics()) {
            return;
        }
        for (String group : context.clients().consumerGroups()) {
            boolean affected = context.clients().members(group).stream()
                    .flatMap(member -> member.consumer().getSubscriptionsList().stream())
                    .map(subscription -> TopicNames.toNative(subscription.getTopic()))
                    .anyMatch(topic -> partitions(now, topic) > partitions(before, topic));
            if (affected) {
                NEW_QUEUE_SECONDS.forEach(seconds -> later(seconds * 1_000, () -> notifyConnected(group)));
            }
        }
    }

    private static boolean isClassic(MetadataImage image, String group) {
        return image.group(group).map(ConsumerGroup::classic).orElse(true);
    }

    private static int partitions(MetadataImage image, String topic) {
        return image.topic(topic).map(Topic::readQueues).orElse(TopicNames.isImplicit(topic) ? 1 : 0);
    }

    private void notifyConnected(String group) {
        context.clients().members(group).stream()
                .flatMap(member -> context.clients().consumers(group, member.id()).stream())
                .flatMap(each -> Stream.ofNullable(context.clients().connection(each)))
                .forEach(connection -> connection.sendOneWay(notice(group)));
    }

    public static Command notice(String group) {
        return Command.request(NOTIFY_CONSUMER_IDS_CHANGED, Map.of("consumerGroup", group));
    }

    private void later(int delayMs, Runnable task) {
        if (context.open().getAsBoolean()) {
            var unused = loop.schedule(task, delayMs, TimeUnit.MILLISECONDS);
        }
    }
}
