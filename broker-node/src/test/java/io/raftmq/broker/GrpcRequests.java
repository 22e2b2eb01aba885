package io.raftmq.broker;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.raftmq.broker.gateway.grpc.codec.Handle;
import io.raftmq.broker.gateway.grpc.codec.ProtoTimes;
import io.raftmq.broker.gateway.grpc.proto.AckMessageEntry;
import io.raftmq.broker.gateway.grpc.proto.AckMessageRequest;
import io.raftmq.broker.gateway.grpc.proto.Address;
import io.raftmq.broker.gateway.grpc.proto.AddressScheme;
import io.raftmq.broker.gateway.grpc.proto.ChangeInvisibleDurationRequest;
import io.raftmq.broker.gateway.grpc.proto.ClientType;
import io.raftmq.broker.gateway.grpc.proto.EndTransactionRequest;
import io.raftmq.broker.gateway.grpc.proto.Endpoints;
import io.raftmq.broker.gateway.grpc.proto.ForwardMessageToDeadLetterQueueRequest;
import io.raftmq.broker.gateway.grpc.proto.HeartbeatRequest;
import io.raftmq.broker.gateway.grpc.proto.LiteSubscriptionAction;
import io.raftmq.broker.gateway.grpc.proto.Message;
import io.raftmq.broker.gateway.grpc.proto.MessageQueue;
import io.raftmq.broker.gateway.grpc.proto.QueryAssignmentRequest;
import io.raftmq.broker.gateway.grpc.proto.QueryRouteRequest;
import io.raftmq.broker.gateway.grpc.proto.RecallMessageRequest;
import io.raftmq.broker.gateway.grpc.proto.ReceiveMessageRequest;
import io.raftmq.broker.gateway.grpc.proto.Resource;
import io.raftmq.broker.gateway.grpc.proto.SendMessageRequest;
import io.raftmq.broker.gateway.grpc.proto.Settings;
import io.raftmq.broker.gateway.grpc.proto.Subscription;
import io.raftmq.broker.gateway.grpc.proto.SyncLiteSubscriptionRequest;
import io.raftmq.broker.gateway.grpc.proto.SystemProperties;
import io.raftmq.broker.gateway.grpc.proto.TelemetryCommand;
import io.raftmq.broker.gateway.grpc.proto.TransactionResolution;
import java.util.Arrays;
import java.util.Map;
import java.util.function.UnaryOperator;

/** Valid gRPC requests for one topic and group. */
record GrpcRequests(String topic, String group) {
    static final Endpoints ENDPOINTS = Endpoints.newBuilder()
            .setScheme(AddressScheme.DOMAIN_NAME)
            .addAddresses(Address.newBuilder().setHost("localhost").setPort(1))
            .build();

    static Resource named(String name) {
        return Resource.newBuilder().setName(name).build();
    }

    QueryRouteRequest.Builder route() {
        return QueryRouteRequest.newBuilder().setTopic(named(topic)).setEndpoints(ENDPOINTS);
    }

    SendMessageRequest send(UnaryOperator<SystemProperties.Builder> change) {
        return send(ByteString.copyFromUtf8("hello"), change);
    }

    SendMessageRequest send(ByteString body, UnaryOperator<SystemProperties.Builder> change) {
        return SendMessageRequest.newBuilder()
                .addMessages(Message.newBuilder()
                        .setTopic(named(topic))
                        .setBody(body)
                        .setSystemProperties(
                                change.apply(SystemProperties.newBuilder().setMessageId("id"))))
                .build();
    }

    ReceiveMessageRequest.Builder receive() {
        return ReceiveMessageRequest.newBuilder()
                .setGroup(named(group))
                .setMessageQueue(MessageQueue.newBuilder().setTopic(named(topic)))
                .setBatchSize(32)
                .setInvisibleDuration(ProtoTimes.duration(600_000))
                .setLongPollingTimeout(ProtoTimes.duration(0));
    }

    AckMessageRequest ack(String... handles) {
        AckMessageRequest.Builder ack =
                AckMessageRequest.newBuilder().setGroup(named(group)).setTopic(named(topic));
        Arrays.stream(handles)
                .forEach(handle -> ack.addEntries(AckMessageEntry.newBuilder().setReceiptHandle(handle)));
        return ack.build();
    }

    ChangeInvisibleDurationRequest change(String handle, long ms) {
        return ChangeInvisibleDurationRequest.newBuilder()
                .setGroup(named(group))
                .setTopic(named(topic))
                .setReceiptHandle(handle)
                .setInvisibleDuration(ProtoTimes.duration(ms))
                .build();
    }

    ForwardMessageToDeadLetterQueueRequest deadLetter(String handle) {
        return ForwardMessageToDeadLetterQueueRequest.newBuilder()
                .setGroup(named(group))
                .setTopic(named(topic))
                .setReceiptHandle(handle)
                .build();
    }

    EndTransactionRequest commit(String id) {
        return EndTransactionRequest.newBuilder()
                .setTopic(named(topic))
                .setTransactionId(id)
                .setResolution(TransactionResolution.COMMIT)
                .build();
    }

    SyncLiteSubscriptionRequest.Builder sync(LiteSubscriptionAction action, String... liteTopics) {
        return SyncLiteSubscriptionRequest.newBuilder()
                .setAction(action)
                .setTopic(named(topic))
                .setGroup(named(group))
                .addAllLiteTopicSet(Arrays.asList(liteTopics));
    }

    TelemetryCommand settings(ClientType type) {
        return TelemetryCommand.newBuilder()
                .setSettings(Settings.newBuilder()
                        .setClientType(type)
                        .setSubscription(Subscription.newBuilder().setGroup(named(group))))
                .build();
    }

    /** For each method that names a topic or group. A new method must be added here, or be one that needs no permission. */
    Map<String, MessageLite> byMethod(long topicUid) {
        String receipt = new Handle(Handle.Kind.SIMPLE_RECEIPT, topicUid, 0, 0, 1).encode(group);
        return Map.ofEntries(
                Map.entry("QueryRoute", route().build()),
                Map.entry(
                        "QueryAssignment",
                        QueryAssignmentRequest.newBuilder()
                                .setTopic(named(topic))
                                .setGroup(named(group))
                                .setEndpoints(ENDPOINTS)
                                .build()),
                Map.entry("Telemetry", settings(ClientType.SIMPLE_CONSUMER)),
                Map.entry(
                        "Heartbeat",
                        HeartbeatRequest.newBuilder().setGroup(named(group)).build()),
                Map.entry("SendMessage", send(UnaryOperator.identity())),
                Map.entry(
                        "RecallMessage",
                        RecallMessageRequest.newBuilder()
                                .setTopic(named(topic))
                                .setRecallHandle(new Handle(Handle.Kind.RECALL, topicUid, 0, 1, 0).encode(topic, "id"))
                                .build()),
                Map.entry(
                        "EndTransaction", commit(new Handle(Handle.Kind.TRANSACTION, topicUid, 0, 1, 0).encode(topic))),
                Map.entry("ReceiveMessage", receive().build()),
                Map.entry(
                        "SyncLiteSubscription",
                        sync(LiteSubscriptionAction.PARTIAL_ADD, "a").build()),
                Map.entry("AckMessage", ack(receipt)),
                Map.entry("ChangeInvisibleDuration", change(receipt, 5_000)),
                Map.entry("ForwardMessageToDeadLetterQueue", deadLetter(receipt)));
    }
}
