package io.raftmq.broker.web.inprocess;

import io.netty.channel.EventLoop;
import io.raftmq.broker.api.CallFailedException;
import io.raftmq.broker.api.GroupStart;
import io.raftmq.broker.api.ReservedMemory;
import io.raftmq.broker.gateway.common.Workers;
import io.raftmq.broker.gateway.common.lease.Demand;
import io.raftmq.broker.gateway.common.lease.LeaseConsumer;
import io.raftmq.broker.gateway.common.lease.Leased;
import io.raftmq.broker.gateway.common.lease.Profile;
import io.raftmq.broker.gateway.common.lease.Receive;
import io.raftmq.broker.gateway.common.lease.Source;
import io.raftmq.client.Lease;
import io.raftmq.client.MessageView;
import io.raftmq.client.SimpleConsumerOptions;
import io.raftmq.client.consumer.ConsumedTopic;
import io.raftmq.client.consumer.StoredBatches;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.FilterSyntax;
import io.raftmq.client.wire.proto.DeadLetterInfo;
import io.raftmq.client.wire.proto.LeaseTerms;
import io.raftmq.client.wire.proto.ReceiveResponse;
import io.raftmq.client.wire.proto.StartFrom;
import io.raftmq.meta.record.FeatureLevel;
import io.raftmq.store.threads.Periodic;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Translates the receives of one user with equal options for a {@link LeaseConsumer}. Thread-safe. */
final class HttpConsumer {
    private static final int MAX_BYTES = 4 << 20;
    private static final int GRACE_MS = 5_000;
    private static final int CHECK_CLIENT_MS = 250;

    /** A worker cannot announce its filter before its first receive. */
    private static final int KEEP_UNMATCHED_MS = 5_000;

    private final EventLoop loop;
    private final Workers workers;
    private final Map<String, String> filters;
    private final LeaseConsumer consumer;
    private final Periodic ticks;
    private final HttpCaller caller;
    private final boolean filtered;
    private final OpenReceipts receipts = new OpenReceipts();
    private volatile boolean closed;

    HttpConsumer(
            InProcessClients shared,
            InProcessClients.Identity identity,
            Workers workers,
            SimpleConsumerOptions options) {
        this.loop = shared.loop();
        this.workers = workers;
        this.filters = options.subscriptions();
        this.filtered = !filters.values().stream().allMatch(FilterSyntax.ALL::equals);
        this.caller = new HttpCaller(shared, identity, loop, () -> !closed);
        this.consumer = new LeaseConsumer(
                caller,
                options.group(),
                new Profile(start(options), LeaseTerms.TERMS_DEFAULT, MAX_BYTES, 0, true, KEEP_UNMATCHED_MS));
        this.ticks = Periodic.start(loop, this::tick, 1, 1, TimeUnit.SECONDS);
    }

    private void tick() {
        consumer.tick();
        receipts.expire(caller.nowMs());
    }

    private static GroupStart start(SimpleConsumerOptions options) {
        Instant time = options.startFrom().time();
        StartFrom from = switch (options.startFrom().kind()) {
            case EARLIEST -> StartFrom.START_EARLIEST;
            case LATEST -> StartFrom.START_LATEST;
            case TIME -> StartFrom.START_TIME;
        };
        return new GroupStart(from, time == null ? 0 : time.toEpochMilli(), false);
    }

    CompletableFuture<List<MessageView>> receive(
            int max, int invisibleMs, Duration wait, BooleanSupplier open, @Nullable ReservedMemory memory) {
        Demand demand = new Demand(filters, max, 1, invisibleMs, wait.toMillis(), GRACE_MS);
        return CompletableFuture.completedFuture(demand).thenComposeAsync(same -> receive(demand, open, memory), loop);
    }

    private CompletableFuture<List<MessageView>> receive(
            Demand demand, BooleanSupplier open, @Nullable ReservedMemory memory) {
        Receive receive = consumer.receive(demand, open, memory);
        Periodic check = Periodic.start(
                loop,
                () -> {
                    if (!open.getAsBoolean()) {
                        receive.cancel();
                    }
                },
                CHECK_CLIENT_MS,
                CHECK_CLIENT_MS,
                TimeUnit.MILLISECONDS);
        return receive.result()
                .whenComplete((leased, thrown) -> check.cancel())
                .thenCompose(leased -> leased.map(this::decode)
                        .orElseGet(() -> CompletableFuture.completedFuture(List.of()))
                        .thenApply(messages -> {
                            if (!open.getAsBoolean()) {
                                leased.ifPresent(unsent -> consumer.handBack(unsent.source(), unsent.leases()));
                                throw new CallFailedException(ErrorCode.NOT_READY, "the client has disconnected");
                            }
                            if (memory != null && leased.isPresent()) {
                                handBackIfLost(
                                        memory,
                                        leased.get().source(),
                                        leased.get().header());
                            }
                            if (filtered) {
                                long deadlineMs = busyUntil(demand.invisibleMs());
                                messages.forEach(message -> receipts.add(Receipt.of(message), deadlineMs));
                            }
                            return messages;
                        }));
    }

    private void handBackIfLost(ReservedMemory memory, Source source, ReceiveResponse header) {
        memory.whenLost(() -> loop.execute(() -> consumer.handBack(source, header.getLeasesList())));
    }

    private CompletableFuture<List<MessageView>> decode(Leased leased) {
        return leased.isSmall()
                ? CompletableFuture.completedFuture(views(leased))
                : workers.run(() -> views(leased), loop);
    }

    /** In the order of the leases, which has retries and higher priorities first. */
    private static List<MessageView> views(Leased leased) {
        Source source = leased.source();
        String topic = new ConsumedTopic(leased.topic(), source.deadLettersOf()).name();
        StoredBatches.Source place = new StoredBatches.Source(topic, source.topicUid(), source.partition());
        Map<Long, DeadLetterInfo> letters = new HashMap<>();
        leased.header().getDeadLettersList().forEach(letter -> letters.put(letter.getNumber(), letter));
        Map<Integer, List<MessageView>> byLease = new TreeMap<>();
        leased.decode((stored, index) -> {
            var run = leased.leases().get(index);
            Lease lease = new Lease(run.getLeaseId(), Instant.ofEpochMilli(run.getDeadlineMs()));
            MessageView view = StoredBatches.view(
                    place, stored.offset(), Instant.ofEpochMilli(stored.storeTimeMs()), stored.message());
            DeadLetterInfo letter = letters.get(stored.offset());
            byLease.computeIfAbsent(index, key -> new ArrayList<>())
                    .add(
                            letter == null
                                    ? view.withDelivery(run.getAttempt(), lease)
                                    : StoredBatches.dead(view, run.getAttempt(), lease, letter));
        });
        return byLease.values().stream().flatMap(List::stream).toList();
    }

    /** Whether a worker is still processing a message. If it left the group meanwhile, the other members would skip its next ones. */
    boolean isBusy() {
        return caller.image().featureLevel() >= FeatureLevel.MEMBER_SUBSCRIPTIONS && receipts.anyAt(caller.nowMs());
    }

    /** @param leaseMs the new lease of these messages; 0 if the worker has finished them */
    void leaseChanged(String group, int leaseMs, Receipt... changed) {
        if (!filtered || !group.equals(consumer.group())) {
            return;
        }
        for (Receipt receipt : changed) {
            if (leaseMs > 0) {
                receipts.renew(receipt, busyUntil(leaseMs));
            } else {
                receipts.remove(receipt);
            }
        }
    }

    /** Limited, since the ack may go through another node, and message groups wait for a member. */
    private long busyUntil(int leaseMs) {
        return caller.nowMs()
                + Math.min(leaseMs, caller.image().settingsOf(consumer.group()).consumeTimeoutMs());
    }

    /** Called when no receive is open. */
    void close() {
        closed = true;
        ticks.cancel();
        loop.execute(() -> {
            var unused = consumer.leave();
        });
    }
}
