package io.raftmq.broker.gateway.grpc.consume;

import io.raftmq.broker.api.CallFailedException;
import io.raftmq.broker.config.ChangedDefault;
import io.raftmq.broker.gateway.common.Futures;
import io.raftmq.broker.gateway.common.lease.Demand;
import io.raftmq.broker.gateway.common.lease.LeaseCalls;
import io.raftmq.broker.gateway.common.lease.LeaseConsumer;
import io.raftmq.broker.gateway.common.lease.Leased;
import io.raftmq.broker.gateway.common.lease.Receive;
import io.raftmq.broker.gateway.common.lease.SharedProgress.Admission;
import io.raftmq.broker.gateway.common.lease.Source;
import io.raftmq.broker.gateway.grpc.codec.Statuses;
import io.raftmq.broker.gateway.grpc.proto.Code;
import io.raftmq.broker.gateway.grpc.proto.StatusOnly;
import io.raftmq.broker.gateway.grpc.session.Client;
import io.raftmq.broker.gateway.grpc.session.Rpc;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.AckRun;
import io.raftmq.client.wire.proto.Lease;
import io.raftmq.meta.model.LiteBinding;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** One ReceiveMessage call. Owned by the client's event loop. */
record ReceiveCall(Rpc rpc, GroupMember member, ReceiveTerms terms) {
    private static final StatusOnly EMPTY = Statuses.only(Statuses.of(Code.MESSAGE_NOT_FOUND, "no new message"));
    private static final long MAX_BUSY_DELAY_MS = 1_000;

    /** Completes once the call is answered, or fails with what to answer. */
    CompletableFuture<Void> run() {
        member.handBackIfRepeated(terms);
        Client client = rpc.client();
        if (!terms.isPush() || !client.asksByCacheRoom()) {
            return receive(terms.batchSize(), 0);
        }
        long startMs = client.nowMs();
        ClientCache cache = member.cache(terms);
        ClientCache.Plan plan = cache.plan(terms.batchSize(), terms.waitMs(), startMs);
        if (plan.pauseMs() == 0) {
            return receive(plan.maxMessages(), 0);
        }
        CompletableFuture<Boolean> pause = cache.room();
        var timer = client.later(plan.pauseMs(), () -> pause.complete(true));
        rpc.onCancel(() -> pause.complete(false));
        rpc.onStop(() -> pause.complete(false));
        // In a task of its own, so that the responses to the acks leave first: only they free the client's cache.
        return pause.thenComposeAsync(
                wanted -> {
                    timer.cancel(false);
                    if (wanted && plan.maxMessages() > 0 && rpc.isOpen() && client.isOpen()) {
                        return receive(plan.maxMessages(), client.nowMs() - startMs);
                    }
                    rpc.respond(Statuses.ONLY_OK); // Go's client would wait 20 ms after EMPTY
                    return CompletableFuture.completedFuture(null);
                },
                client.loop());
    }

    private CompletableFuture<Void> receive(int maxMessages, long pausedMs) {
        // A push consumer's threads would process the messages of a message group side by side.
        // Suspending a lite message would void the receipts of those behind it.
        boolean onePerGroup = terms.isPush()
                || member.binding().isBound()
                || rpc.client().node().defaults().keepsFormer(ChangedDefault.MESSAGE_GROUP_BATCHES, terms.group());
        Demand demand = terms.demand(
                member.filterFor(terms), maxMessages, onePerGroup, pausedMs, rpc.remainingMs(Long.MAX_VALUE));
        Receive receive = member.consumer().receive(demand, rpc::isOpen, rpc.memory());
        if (!terms.isPush() && rpc.client().isJava()) {
            member.consumer().countTurn(terms.topic());
        }
        rpc.onCancel(receive::cancel);
        rpc.onStop(receive::cancel);
        return receive.resultOrEmpty()
                .exceptionally(thrown -> {
                    // The consumer itself has changed its filter, and its next receive has the new one.
                    if (receive.isReplaced()) {
                        return Optional.empty();
                    }
                    throw Futures.rethrow(thrown);
                })
                .thenCompose(leased -> {
                    if (leased.isPresent()) {
                        return encode(leased.get()).thenCompose(delivery -> deliverInTurn(leased.get(), delivery));
                    }
                    rpc.respond(EMPTY);
                    return CompletableFuture.completedFuture(null);
                })
                .exceptionallyCompose(this::delayIfBusy);
    }

    /** The protocol has no retry hint, and a push consumer repeats a busy receive after 20 ms, so the refusal itself waits. */
    private CompletableFuture<Void> delayIfBusy(Throwable thrown) {
        if (!(terms.isPush()
                && Futures.cause(thrown) instanceof CallFailedException failed
                && failed.code() == ErrorCode.BUSY)) {
            return CompletableFuture.failedFuture(thrown);
        }
        long limitMs = Math.min(MAX_BUSY_DELAY_MS, rpc.remainingMs(Long.MAX_VALUE) / 2);
        CompletableFuture<Void> refusal = new CompletableFuture<>();
        Runnable refuse = () -> refusal.completeExceptionally(thrown);
        var unused = rpc.client().later(Math.min(failed.failure().getRetryAfterMs(), limitMs), refuse);
        rpc.onStop(refuse);
        return refusal;
    }

    /** If this fails, the leases run out, and a corrupt batch ends as dead letters. */
    private CompletableFuture<Delivery> encode(Leased leased) {
        String namespace = rpc.client().names().namespace();
        LiteBinding lite = liteBinding(leased);
        Supplier<Delivery> encode = () -> Delivery.of(
                terms, namespace, leased, lite, rpc.client().server().strict());
        CompletableFuture<Delivery> encoded = leased.isSmall()
                ? CompletableFuture.supplyAsync(encode, Runnable::run)
                : rpc.client().server().workers().run(encode, rpc.client().loop());
        return encoded.whenComplete((delivery, thrown) -> {
            if (thrown != null) {
                member.consumer().failSuspects(leased);
            }
        });
    }

    /** Null unless the messages are in lite topics. */
    private @Nullable LiteBinding liteBinding(Leased leased) {
        LiteBinding binding = member.binding();
        boolean lite = binding.isSelective()
                || rpc.client()
                        .image()
                        .topic(leased.source().topicUid())
                        .filter(topic -> topic.config().attributes().isLite())
                        .isPresent();
        return lite ? binding : null;
    }

    private CompletableFuture<Void> deliverInTurn(Leased leased, Delivery delivery) {
        CompletableFuture<Admission> admitted = new CompletableFuture<>();
        CompletableFuture<Void> answered = admitted.thenAccept(admission -> deliver(leased, delivery, admission));
        if (terms.isPush()) {
            rpc.client().server().progress().admit(member.consumer(), leased, admitted::complete);
        } else {
            admitted.complete(Admission.DELIVER);
        }
        return answered;
    }

    private void deliver(Leased leased, Delivery delivery, Admission admission) {
        // The task outlives the call, and must not keep its payload.
        LeaseConsumer consumer = member.consumer();
        Source source = leased.source();
        List<Lease> leases = leased.leases();
        Runnable handBack = () -> consumer.handBack(source, leases);
        if (admission == Admission.HAND_BACK || !rpc.isOpen() || !rpc.client().isOpen()) {
            handBack.run();
            rpc.respond(EMPTY);
            return;
        }
        if (terms.isPush()) {
            ClientCache cache = member.cache(terms);
            leases.forEach(lease -> cache.delivered(lease.getCount()));
            consumer.hold(leased, delivery.lanes(), admission == Admission.DELIVER_FIRST, cache::released);
            member.delivered(terms, handBack);
        }
        for (AckRun message : delivery.unsubscribed()) {
            // If this fails, the lease runs out and the message is withheld again.
            var unused = consumer.settle(
                    source, message.getFirstOffset(), message.getLeaseId(), LeaseCalls.Kind.DEAD_LETTER, 0);
        }
        rpc.onCancel(handBack);
        rpc.respond(delivery.frames());
    }
}
