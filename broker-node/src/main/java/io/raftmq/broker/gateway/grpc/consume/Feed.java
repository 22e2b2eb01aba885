package io.raftmq.broker.gateway.grpc.consume;

import io.raftmq.broker.api.Request;
import io.raftmq.broker.gateway.common.FanOut;
import io.raftmq.broker.gateway.grpc.route.RouteHandlers;
import io.raftmq.broker.gateway.grpc.route.Topics;
import io.raftmq.broker.gateway.grpc.session.Client;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.proto.ReceiveRequest;
import io.raftmq.client.wire.proto.ReceiveResponse;
import io.raftmq.client.wire.proto.StartFrom;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.model.Topic;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Predicate;

/**
 * One topic of one consumer: its partitions, the watches on those that had nothing, and the receives that wait for them. A watch
 * leases nothing, so it may outlast the receive that began it. Owned by the client's event loop.
 */
final class Feed {
    /** The stripe of a simple consumer, which receives from all partitions. */
    static final int ALL = -1;

    private static final int WATCH_MS = 10_000;
    private static final int RETRY_MS = 200;

    private final Client client;
    private final String topic;
    private final long sinceMs = System.currentTimeMillis();
    private final Set<Source> watched = new HashSet<>();
    private final Set<Receive> waiting = new LinkedHashSet<>();
    private final Map<Integer, Stripe> stripes = new HashMap<>();
    private boolean started;

    /** The partitions behind one of the consumer's queues. */
    static final class Stripe {
        List<Source> sources = List.of();
        int turn = ThreadLocalRandom.current().nextInt(1 << 20);
        /** Of the last receive that delivered messages. */
        String attemptId = "";

        Runnable handBack = () -> {};

        private long metadataIndex = -1;
    }

    Feed(Client client, String topic) {
        this.client = client;
        this.topic = topic;
    }

    String subscribedName() {
        return Topics.subscribed(client.image(), topic);
    }

    /** A partition in which the group has no position yet starts at the time when the consumer subscribed. */
    ReceiveRequest.Builder request(String group, long version, Source source) {
        return ReceiveRequest.newBuilder()
                .setGroup(group)
                .setTopicUid(source.topicUid())
                .setPartition(source.partition())
                .setDeadLettersOf(source.deadLettersOf())
                .setMember(client.id())
                .setSubscriptionVersion(version)
                .setStart(StartFrom.START_LATEST)
                .setStartTimeMs(sinceMs);
    }

    /**
     * Fixes a new group's positions before its consumer has started, so that it gets all that is sent afterwards. The start time alone
     * cannot promise that: a partition's clock may lag, and the first receive may come on a newer connection.
     */
    CompletableFuture<Boolean> startGroup(String group, long version) {
        if (started || version == 0) {
            return CompletableFuture.completedFuture(false);
        }
        return FanOut.each(
                        stripe(ALL).sources,
                        client.loop(),
                        source -> client.poll(
                                        Request.of(
                                                        ApiKey.RECEIVE,
                                                        request(group, version, source)
                                                                .setWatch(true)
                                                                .build(),
                                                        ReceiveResponse.parser())
                                                .asRepeatable(),
                                        () -> true)
                                .handle((response, thrown) -> thrown == null))
                .thenApply(results -> {
                    started = !results.contains(false);
                    return started;
                });
    }

    Stripe stripe(int number) {
        Stripe stripe = stripes.computeIfAbsent(number, key -> new Stripe());
        MetadataImage image = client.image();
        if (stripe.metadataIndex != image.index()) {
            stripe.metadataIndex = image.index();
            String deadLettersOf = Topics.deadLettersOf(image, topic);
            List<Source> sources = new ArrayList<>();
            for (Topic each : Topics.behind(image, topic)) {
                for (int partition = 0; partition < each.partitions(); partition++) {
                    if (covers(number, partition)) {
                        sources.add(new Source(each.uid(), partition, deadLettersOf));
                    }
                }
            }
            stripe.sources = sources;
        }
        return stripe;
    }

    private static boolean covers(int stripe, int partition) {
        return stripe == ALL || partition % RouteHandlers.STRIPES == stripe;
    }

    boolean isWatched(Source source) {
        return watched.contains(source);
    }

    /** Leaves the partition alone until its leader says that a receive would get something. */
    void watch(Source source, ReceiveRequest like, int delayMs) {
        if (!watched.add(source)) {
            return;
        }
        ReceiveRequest watch = like.toBuilder()
                .setWatch(true)
                .setMaxMessages(0)
                .setMaxWaitMs(WATCH_MS)
                .build();
        var unused = client.later(delayMs, () -> {
            var ignored = client.poll(Request.of(ApiKey.RECEIVE, watch, ReceiveResponse.parser()), () -> true)
                    // The next receive from the partition reports what is wrong.
                    .whenComplete((response, thrown) -> resumeAfter(source, thrown == null ? 0 : RETRY_MS));
        });
    }

    /** Leaves a partition that failed alone for a moment. */
    void backOff(Source source) {
        if (watched.add(source)) {
            resumeAfter(source, RETRY_MS);
        }
    }

    private void resumeAfter(Source source, int delayMs) {
        if (delayMs > 0) {
            var unused = client.later(delayMs, () -> resumeAfter(source, 0));
            return;
        }
        watched.remove(source);
        wakeOne(receive -> covers(receive.stripe(), source.partition()));
    }

    void park(Receive receive) {
        waiting.add(receive);
    }

    /** Returns whether it was waiting. */
    boolean unpark(Receive receive) {
        return waiting.remove(receive);
    }

    /** A receive that ends may leave messages that it was woken for. */
    void ended(Receive receive) {
        if (!unpark(receive)) {
            wakeOne(other -> other.stripe() == receive.stripe());
        }
    }

    private void wakeOne(Predicate<Receive> concerned) {
        for (Receive receive : waiting) {
            if (concerned.test(receive)) {
                waiting.remove(receive);
                client.loop().execute(receive::step);
                return;
            }
        }
    }
}
