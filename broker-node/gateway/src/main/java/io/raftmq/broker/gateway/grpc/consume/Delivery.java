package io.raftmq.broker.gateway.grpc.consume;

import io.raftmq.broker.gateway.common.lease.LeaseCalls;
import io.raftmq.broker.gateway.common.lease.Leased;
import io.raftmq.broker.gateway.common.lease.Source;
import io.raftmq.broker.gateway.grpc.codec.DeliveredMessages;
import io.raftmq.broker.gateway.grpc.codec.Handle;
import io.raftmq.broker.gateway.grpc.codec.Namespaces;
import io.raftmq.broker.gateway.grpc.codec.ProtoTimes;
import io.raftmq.broker.gateway.grpc.codec.Statuses;
import io.raftmq.broker.gateway.grpc.codec.StrictMessages;
import io.raftmq.broker.gateway.grpc.proto.DeadLetterQueue;
import io.raftmq.broker.gateway.grpc.proto.Message;
import io.raftmq.broker.gateway.grpc.proto.MessageType;
import io.raftmq.broker.gateway.grpc.proto.ReceiveMessageResponse;
import io.raftmq.broker.gateway.grpc.proto.SystemProperties;
import io.raftmq.client.wire.proto.AckRun;
import io.raftmq.client.wire.proto.Lease;
import io.raftmq.meta.model.LiteBinding;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The response to a receive that leased messages.
 *
 * @param frames the serialized messages of the response stream
 * @param lanes the indexes of the leases whose messages have a message group
 * @param unsubscribed the messages that are left out, because their lite topic only has the same hash as a subscribed one
 */
record Delivery(List<byte[]> frames, BitSet lanes, List<AckRun> unsubscribed) {
    private static final byte[] OK =
            ReceiveMessageResponse.newBuilder().setStatus(Statuses.OK).build().toByteArray();
    private static final Comparator<ReceiveMessageResponse> BY_PRIORITY = Comparator.comparingInt(
            each -> -each.getMessage().getSystemProperties().getPriority());

    /** @param lite the group's binding, or null if the topic has no lite topics */
    static Delivery of(
            ReceiveTerms terms, String namespace, Leased leased, @Nullable LiteBinding lite, boolean strict) {
        Source source = leased.source();
        DeliveredMessages messages = new DeliveredMessages(terms.named(), source.topicUid(), source.partition());
        Handle.Kind kind = terms.isPush() ? Handle.Kind.PUSH_RECEIPT : Handle.Kind.SIMPLE_RECEIPT;
        Delivery delivery = new Delivery(new ArrayList<>(), new BitSet(), new ArrayList<>());
        List<ReceiveMessageResponse> responses = new ArrayList<>();
        leased.decode((stored, index) -> {
            Lease lease = leased.leases().get(index);
            if (lite != null
                    && lite.isSelective()
                    && !leased.header()
                            .getLiteTopicsList()
                            .contains(Objects.toString(stored.message().messageGroup(), ""))) {
                delivery.unsubscribed.add(LeaseCalls.runOf(stored.offset(), lease.getLeaseId()));
                return;
            }
            SystemProperties.Builder system = messages.describe(stored)
                    .setDeliveryAttempt(lease.getAttempt())
                    .setReceiptHandle(
                            new Handle(kind, source.topicUid(), source.partition(), stored.offset(), lease.getLeaseId())
                                    .encode(terms.group()));
            if (!terms.isPush()) {
                system.setInvisibleDuration(ProtoTimes.duration(terms.invisibleMs()));
            }
            if (!source.deadLettersOf().isEmpty()) {
                system.setDeadLetterQueue(DeadLetterQueue.newBuilder()
                        .setTopic(Namespaces.strip(namespace, leased.topic()))
                        .setMessageId(system.getMessageId()));
            }
            if (system.hasMessageGroup()) {
                delivery.lanes.set(index);
                if (lite != null) {
                    showLiteTopic(system, lite.isBound());
                }
            }
            Message message = messages.message(stored.message(), system);
            responses.add(ReceiveMessageResponse.newBuilder()
                    .setMessage(strict ? StrictMessages.withoutReserved(message) : message)
                    .build());
        });
        delivery.frames.add(OK);
        responses.sort(BY_PRIORITY);
        responses.forEach(each -> delivery.frames.add(each.toByteArray()));
        delivery.frames.add(ReceiveMessageResponse.newBuilder()
                .setDeliveryTimestamp(ProtoTimes.timestamp(System.currentTimeMillis()))
                .build()
                .toByteArray());
        return delivery;
    }

    /** Other groups keep the type FIFO, since older clients do not know LITE. */
    private static void showLiteTopic(SystemProperties.Builder system, boolean bound) {
        system.setLiteTopic(system.getMessageGroup());
        if (bound) {
            system.clearMessageGroup().setMessageType(MessageType.LITE);
        }
    }
}
