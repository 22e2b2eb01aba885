package io.raftmq.broker.gateway.grpc.consume;

import io.raftmq.broker.gateway.common.Futures;
import io.raftmq.broker.gateway.common.lease.LeaseCalls;
import io.raftmq.broker.gateway.common.lease.Source;
import io.raftmq.broker.gateway.common.lease.Sources;
import io.raftmq.broker.gateway.grpc.codec.Handle;
import io.raftmq.broker.gateway.grpc.codec.ProtoTimes;
import io.raftmq.broker.gateway.grpc.codec.StatusException;
import io.raftmq.broker.gateway.grpc.codec.Statuses;
import io.raftmq.broker.gateway.grpc.proto.AckMessageEntry;
import io.raftmq.broker.gateway.grpc.proto.AckMessageRequest;
import io.raftmq.broker.gateway.grpc.proto.AckMessageResponse;
import io.raftmq.broker.gateway.grpc.proto.AckMessageResultEntry;
import io.raftmq.broker.gateway.grpc.proto.ChangeInvisibleDurationRequest;
import io.raftmq.broker.gateway.grpc.proto.ChangeInvisibleDurationResponse;
import io.raftmq.broker.gateway.grpc.proto.Code;
import io.raftmq.broker.gateway.grpc.proto.ForwardMessageToDeadLetterQueueRequest;
import io.raftmq.broker.gateway.grpc.proto.ReceiveMessageRequest;
import io.raftmq.broker.gateway.grpc.proto.Resource;
import io.raftmq.broker.gateway.grpc.proto.Status;
import io.raftmq.broker.gateway.grpc.proto.StatusOnly;
import io.raftmq.broker.gateway.grpc.route.Topics;
import io.raftmq.broker.gateway.grpc.session.Client;
import io.raftmq.broker.gateway.grpc.session.ClientNames;
import io.raftmq.broker.gateway.grpc.session.Methods;
import io.raftmq.broker.gateway.grpc.session.RefusalReports;
import io.raftmq.broker.gateway.grpc.session.Rpc;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.record.FeatureLevel;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The consumers' methods. */
public final class ConsumeHandlers {
    private static final int MAX_ACKS = 1_000;

    private ConsumeHandlers() {}

    public static void register(Methods methods) {
        methods.responding("ReceiveMessage", ReceiveMessageRequest.parser(), ConsumeHandlers::receive);
        methods.unary("AckMessage", AckMessageRequest.parser(), ConsumeHandlers::ack);
        methods.unary(
                "ChangeInvisibleDuration", ChangeInvisibleDurationRequest.parser(), ConsumeHandlers::changeInvisible);
        methods.unary(
                "ForwardMessageToDeadLetterQueue",
                ForwardMessageToDeadLetterQueueRequest.parser(),
                ConsumeHandlers::deadLetter);
    }

    private static CompletableFuture<?> receive(Rpc rpc, ReceiveMessageRequest request) {
        Client client = rpc.client();
        return CompletableFuture.completedFuture(request)
                .thenCompose(same -> {
                    ClientNames names = client.names();
                    String topic = names.topic(request.getMessageQueue().getTopic());
                    String group = names.group(request.getGroup());
                    ReceiveTerms terms = ReceiveTerms.of(
                            request,
                            topic,
                            group,
                            rpc.remainingMs(Long.MAX_VALUE),
                            client.image().featureLevel());
                    return client.requireGroup(terms.group())
                            .thenCompose(allowed -> Topics.requireReceive(client, topic))
                            .thenCompose(allowed -> LiteAdmission.checkReceive(client, group, topic))
                            .thenCompose(allowed ->
                                    new ReceiveCall(rpc, GroupMember.of(client, terms.group()), terms).run());
                })
                .whenComplete((done, thrown) -> {
                    if (thrown != null && request.getAutoRenew()) {
                        RefusalReports.report(
                                client,
                                client.names().unchecked(request.getGroup()),
                                client.names()
                                        .unchecked(request.getMessageQueue().getTopic()),
                                thrown);
                    }
                });
    }

    private static CompletableFuture<AckMessageResponse> ack(Rpc rpc, AckMessageRequest request) {
        if (request.getEntriesCount() < 1 || request.getEntriesCount() > MAX_ACKS) {
            throw new StatusException(Code.BAD_REQUEST, "an ack must have 1 to " + MAX_ACKS + " entries");
        }
        String topic = rpc.client().names().topic(request.getTopic());
        return member(rpc, request.getGroup()).thenCompose(member -> {
            List<CompletableFuture<Status>> results = new ArrayList<>(request.getEntriesCount());
            for (AckMessageEntry entry : request.getEntriesList()) {
                try {
                    results.add(change(
                            member,
                            topic,
                            Handle.receipt(entry.getReceiptHandle(), member.group()),
                            LeaseCalls.Kind.ACK,
                            0));
                } catch (StatusException invalid) {
                    results.add(CompletableFuture.completedFuture(Statuses.of(invalid)));
                }
            }
            CompletableFuture<List<Status>> all =
                    results.size() == 1 ? results.get(0).thenApply(List::of) : Futures.all(results);
            return all.thenApply(statuses -> acked(request, statuses));
        });
    }

    private static AckMessageResponse acked(AckMessageRequest request, List<Status> statuses) {
        AckMessageResponse.Builder response = AckMessageResponse.newBuilder().setStatus(Statuses.ofAll(statuses));
        for (int i = 0; i < statuses.size(); i++) {
            AckMessageEntry entry = request.getEntries(i);
            response.addEntries(AckMessageResultEntry.newBuilder()
                    .setMessageIdBytes(entry.getMessageIdBytes())
                    .setReceiptHandleBytes(entry.getReceiptHandleBytes())
                    .setStatus(statuses.get(i)));
        }
        return response.build();
    }

    /**
     * From a push consumer this reports a failure, and the group's policy sets the delay: some clients miscalculate it. From a simple
     * consumer it moves the end of the lease. The handle stays the same, and clients take it from the response even after an error.
     * A lite consumer suspends the message instead.
     */
    private static CompletableFuture<ChangeInvisibleDurationResponse> changeInvisible(
            Rpc rpc, ChangeInvisibleDurationRequest request) {
        String topic = rpc.client().names().topic(request.getTopic());
        return member(rpc, request.getGroup())
                .thenCompose(member -> {
                    Handle handle = Handle.receipt(request.getReceiptHandle(), member.group());
                    if (request.getSuspend() && rpc.client().image().featureLevel() >= FeatureLevel.LITE) {
                        return change(member, topic, handle, LeaseCalls.Kind.SUSPEND, suspendMs(request, handle));
                    }
                    if (handle.kind() == Handle.Kind.PUSH_RECEIPT) {
                        return change(member, topic, handle, LeaseCalls.Kind.RETRY_BY_POLICY, 0);
                    }
                    int ms = ReceiveTerms.invisibleMs(ProtoTimes.millis(request.getInvisibleDuration()), 0);
                    // No lease is that short, so the attempt ends now.
                    return change(
                            member,
                            topic,
                            handle,
                            ms < ReceiveTerms.MIN_INVISIBLE_MS ? LeaseCalls.Kind.RETRY_AFTER : LeaseCalls.Kind.RENEW,
                            ms);
                })
                .exceptionally(Statuses::of)
                .thenApply(status -> ChangeInvisibleDurationResponse.newBuilder()
                        .setStatus(status)
                        .setReceiptHandle(request.getReceiptHandle())
                        .build());
    }

    /** A push consumer would repeat a refused request for ever, so its time is limited instead. */
    private static int suspendMs(ChangeInvisibleDurationRequest request, Handle handle) {
        long ms = ProtoTimes.millis(request.getInvisibleDuration());
        return ReceiveTerms.invisibleMs(
                handle.kind() == Handle.Kind.PUSH_RECEIPT ? Math.min(ms, ReceiveTerms.MAX_INVISIBLE_MS) : ms, 0);
    }

    /** A lite push consumer is told that it has one attempt, and so reports every failure this way. */
    private static CompletableFuture<StatusOnly> deadLetter(Rpc rpc, ForwardMessageToDeadLetterQueueRequest request) {
        String topic = rpc.client().names().topic(request.getTopic());
        return member(rpc, request.getGroup())
                .thenCompose(member -> {
                    Handle handle = Handle.receipt(request.getReceiptHandle(), member.group());
                    boolean retry = handle.kind() == Handle.Kind.PUSH_RECEIPT
                            && (!request.getLiteTopic().isEmpty()
                                    || member.binding().isBound());
                    return change(
                            member,
                            topic,
                            handle,
                            retry ? LeaseCalls.Kind.RETRY_BY_POLICY : LeaseCalls.Kind.DEAD_LETTER,
                            0);
                })
                .thenApply(Statuses::only);
    }

    private static CompletableFuture<GroupMember> member(Rpc rpc, Resource resource) {
        String group = rpc.client().names().group(resource);
        return rpc.client().requireGroup(group).thenApply(allowed -> GroupMember.of(rpc.client(), group));
    }

    /** The partition's leader checks that the user may receive from the handle's topic. */
    private static CompletableFuture<Status> change(
            GroupMember member, String topic, Handle handle, LeaseCalls.Kind kind, int invisibleMs) {
        MetadataImage image = member.client().image();
        Source source = new Source(handle.topicUid(), handle.partition(), Sources.deadLettersOf(image, topic));
        // A handle does not say whether it is a dead letter's, so only the request's topic tells them apart.
        boolean exact = kind == LeaseCalls.Kind.ACK && Sources.readsDeadLetters(image, member.group());
        return member.consumer()
                .settle(
                        source,
                        handle.position(),
                        handle.token(),
                        exact ? LeaseCalls.Kind.ACK_EXACT : kind,
                        invisibleMs)
                .handle((done, thrown) -> {
                    if (thrown == null && done) {
                        return Statuses.OK;
                    }
                    Throwable why = thrown == null || LeaseCalls.isGone(thrown) ? expired() : thrown;
                    if (handle.kind() == Handle.Kind.PUSH_RECEIPT) {
                        RefusalReports.report(member.client(), member.group(), topic, why);
                    }
                    return Statuses.of(why);
                });
    }

    private static StatusException expired() {
        return new StatusException(
                Code.INVALID_RECEIPT_HANDLE,
                "the receipt handle has expired: the message has been delivered again, or will be");
    }
}
