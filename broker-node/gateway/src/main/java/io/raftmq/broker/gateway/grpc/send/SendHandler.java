package io.raftmq.broker.gateway.grpc.send;

import io.raftmq.broker.api.CallFailedException;
import io.raftmq.broker.api.InflatedBodies;
import io.raftmq.broker.config.SendSettings;
import io.raftmq.broker.gateway.common.CheckTerms;
import io.raftmq.broker.gateway.common.Futures;
import io.raftmq.broker.gateway.common.GatewayServices;
import io.raftmq.broker.gateway.common.IgnoredProperties;
import io.raftmq.broker.gateway.common.LeaderWait;
import io.raftmq.broker.gateway.common.MessageSender;
import io.raftmq.broker.gateway.common.Send;
import io.raftmq.broker.gateway.common.TimerSends;
import io.raftmq.broker.gateway.grpc.codec.Handle;
import io.raftmq.broker.gateway.grpc.codec.ProtoTimes;
import io.raftmq.broker.gateway.grpc.codec.SentMessages;
import io.raftmq.broker.gateway.grpc.codec.StatusException;
import io.raftmq.broker.gateway.grpc.codec.Statuses;
import io.raftmq.broker.gateway.grpc.codec.StrictMessages;
import io.raftmq.broker.gateway.grpc.proto.Code;
import io.raftmq.broker.gateway.grpc.proto.Message;
import io.raftmq.broker.gateway.grpc.proto.SendMessageRequest;
import io.raftmq.broker.gateway.grpc.proto.SendMessageResponse;
import io.raftmq.broker.gateway.grpc.proto.SendResultEntry;
import io.raftmq.broker.gateway.grpc.proto.SystemProperties;
import io.raftmq.broker.gateway.grpc.route.SendKinds;
import io.raftmq.broker.gateway.grpc.route.Topics;
import io.raftmq.broker.gateway.grpc.session.Client;
import io.raftmq.broker.gateway.grpc.session.Rpc;
import io.raftmq.client.wire.BatchKind;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.KeyedPartition;
import io.raftmq.client.wire.MessageRecord;
import io.raftmq.client.wire.proto.FindTimersRequest;
import io.raftmq.client.wire.proto.TransactionTerms;
import io.raftmq.meta.model.Topic;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** SendMessage. The messages of a call are stored together; the response is sent once their partition's quorum has committed them. */
final class SendHandler {
    private static final int MAX_MESSAGES = 1_000;
    /** A further attempt needs at least this much of the call's deadline. */
    private static final long MIN_RETRY_MS = 200;

    private static final int MAX_ATTEMPTS = 3;

    private final MessageSender sender;
    private final IdempotentSender idempotent;
    private final SendSettings settings;
    private final SendKinds kinds;

    SendHandler(GatewayServices node, MessageSender sender, SendSettings settings, SendKinds kinds) {
        this.sender = sender;
        this.idempotent = new IdempotentSender(node, sender);
        this.settings = settings;
        this.kinds = kinds;
    }

    CompletableFuture<SendMessageResponse> handle(Rpc rpc, SendMessageRequest request) {
        List<Message> messages = request.getMessagesList();
        if (messages.isEmpty() || messages.size() > MAX_MESSAGES) {
            throw new StatusException(Code.BAD_REQUEST, "a send must have 1 to " + MAX_MESSAGES + " messages");
        }
        Message first = messages.get(0);
        String name = rpc.client().names().topic(first.getTopic());
        for (Message other : messages.subList(1, messages.size())) {
            if (!rpc.client().names().unchecked(other.getTopic()).equals(name)
                    || !SentMessages.messageGroup(other.getSystemProperties())
                            .equals(SentMessages.messageGroup(first.getSystemProperties()))) {
                throw new StatusException(
                        Code.BAD_REQUEST,
                        "the messages of one send must have the same topic and message group or lite topic");
            }
        }
        CompletableFuture<Topic> found = SentMessages.isLite(first.getSystemProperties())
                ? Topics.forLiteSend(rpc.client(), name)
                : Topics.forSend(rpc.client(), name);
        return found.thenApply(topic -> admit(rpc.client(), topic, messages))
                .thenCompose(topic -> records(rpc, topic, messages)
                        .thenCompose(records ->
                                store(rpc, topic, records, terms(rpc.client(), topic, first, records.get(0)), 1)));
    }

    /** Returns the topic with the size limit that applies to these messages. */
    private Topic admit(Client client, Topic topic, List<Message> messages) {
        if (settings.strict()) {
            messages.forEach(message -> StrictMessages.check(
                    message,
                    topic.config().attributes().messageType(),
                    client.node().clockMs()));
        }
        boolean fitsCompressed = messages.size() == 1
                && SentMessages.isCompressed(messages.get(0))
                && messages.get(0).getSerializedSize() <= topic.config().maxMessageBytes();
        return fitsCompressed ? InflatedBodies.widen(topic, client.image()) : topic;
    }

    private static CompletableFuture<List<MessageRecord>> records(Rpc rpc, Topic topic, List<Message> messages) {
        for (Message message : messages) {
            if (SentMessages.isCompressed(message)) {
                return rpc.client()
                        .server()
                        .workers()
                        .run(() -> convert(rpc, topic, messages), rpc.client().loop());
            }
        }
        return CompletableFuture.completedFuture(convert(rpc, topic, messages));
    }

    private static List<MessageRecord> convert(Rpc rpc, Topic topic, List<Message> messages) {
        long now = rpc.client().node().clockMs();
        int inflatable = Math.min(topic.config().maxMessageBytes(), InflatedBodies.MAX_BODY_BYTES);
        List<MessageRecord> records = new ArrayList<>(messages.size());
        for (Message message : messages) {
            MessageRecord record = SentMessages.toRecord(message, inflatable, now);
            if (SentMessages.isCompressed(message)) {
                inflatable -= record.body().length;
                if (!rpc.charge(record.body().length)) {
                    throw Rpc.memoryFull();
                }
            }
            records.add(record);
        }
        return records;
    }

    /** These producers have no group, so the topic's name stands in for it. */
    private @Nullable TransactionTerms terms(Client client, Topic topic, Message message, MessageRecord record) {
        if (BatchKind.of(record) != BatchKind.HALF) {
            return null;
        }
        Publisher.of(client).sentHalf(topic.name());
        SystemProperties system = message.getSystemProperties();
        long asked = ProtoTimes.millis(system.getOrphanedTransactionRecoveryDuration());
        return CheckTerms.of(
                topic.name(),
                asked > 0
                        ? asked
                        : CheckTerms.firstCheckMs(
                                record.properties(), client.node().defaults().firstCheck(settings)),
                settings.checkInterval());
    }

    /** The result completes on the thread that stored the batch, which also writes the response. */
    private CompletableFuture<SendMessageResponse> store(
            Rpc rpc, Topic topic, List<MessageRecord> records, @Nullable TransactionTerms terms, int attempt) {
        Client client = rpc.client();
        MessageRecord first = records.get(0);
        kinds.record(topic.uid(), first.messageGroup() != null);
        String key = first.messageGroup() != null
                ? first.messageGroup()
                : first.properties().get(MessageRecord.DEDUPE_KEY);
        Send sent = new Send(
                topic,
                key == null ? 0 : KeyedPartition.of(key, topic.firstPartitions()),
                records,
                terms,
                client.user(),
                client.id());
        if (attempt == 1) {
            IgnoredProperties.report(client.node(), "grpc", sent, Map.of());
        }
        FindTimersRequest cancelled = TimerSends.cancellation(sent, client.image());
        if (cancelled != null) {
            // The number of cancelled timers stands in for the offset.
            return sender.cancelTimers(sent, cancelled, client.loop(), rpc::isGivenUp, leaderWait(rpc))
                    .thenApply(count -> response(sent, new Send.Stored(0, List.of(count), false)));
        }
        Send asked = TimerSends.routed(sent, client.image());
        if (idempotent.takes(rpc, asked)) {
            return idempotent.send(rpc, asked).thenApply(stored -> response(asked, stored));
        }
        if (key != null || asked.timerKey() != null) {
            // No retry here: it could overtake a later send of the same message group.
            return sender.send(asked, rpc::isGivenUp, leaderWait(rpc)).thenApply(stored -> response(asked, stored));
        }
        Publisher publisher = Publisher.of(client);
        AtomicInteger turns = publisher.turn(topic);
        int turn = turns.get();
        Send send = new Send(topic, publisher.partition(topic, turn), records, terms, client.user(), client.id());
        return sender.send(send, rpc::isGivenUp, leaderWait(rpc, attempt))
                .handle((stored, thrown) -> {
                    turns.compareAndSet(turn, turn + 1);
                    if (thrown != null) {
                        throw Futures.rethrow(thrown);
                    }
                    return response(send, stored);
                })
                .exceptionallyComposeAsync(
                        thrown -> mayRetry(rpc, thrown, attempt)
                                ? store(rpc, topic, records, terms, attempt + 1)
                                : CompletableFuture.failedFuture(thrown),
                        client.loop());
    }

    /** For a send that is bound to its partition. */
    static LeaderWait leaderWait(Rpc rpc) {
        return leaderWait(rpc, MAX_ATTEMPTS);
    }

    /** The last attempt gets all the time that is left. */
    static LeaderWait leaderWait(Rpc rpc, int attempt) {
        return LeaderWait.until(rpc.remainingMs(Long.MAX_VALUE), attempt < MAX_ATTEMPTS);
    }

    /** A send that found no leader or no room, and was certainly not stored, goes to another partition. */
    static boolean mayRetry(Rpc rpc, Throwable thrown, int attempt) {
        return attempt < MAX_ATTEMPTS
                && Futures.cause(thrown) instanceof CallFailedException failed
                && !failed.outcomeUnknown()
                && (Futures.isUnavailable(failed) || failed.code() == ErrorCode.DISK_FULL)
                && rpc.isOpen()
                && rpc.remainingMs(MIN_RETRY_MS) >= MIN_RETRY_MS;
    }

    private static SendMessageResponse response(Send send, Send.Stored stored) {
        SendMessageResponse.Builder response = SendMessageResponse.newBuilder().setStatus(Statuses.OK);
        Topic topic = send.topic();
        for (int i = 0; i < send.messages().size(); i++) {
            String id = Objects.requireNonNull(send.messages().get(i).uniqueId());
            long position = stored.positions().get(i);
            SendResultEntry.Builder entry = SendResultEntry.newBuilder()
                    .setStatus(Statuses.OK)
                    .setMessageId(id)
                    .setOffset(position);
            if (send.transaction() != null) {
                // A repeated dedupe key is answered with the earlier message, and leaves nothing to decide.
                long heldId = stored.held() ? position : 0;
                entry.setTransactionId(new Handle(Handle.Kind.TRANSACTION, topic.uid(), stored.partition(), heldId, 0)
                        .encode(topic.name()));
            } else if (stored.held()) {
                entry.setRecallHandle(new Handle(Handle.Kind.RECALL, topic.uid(), stored.partition(), position, 0)
                        .encode(topic.name(), id));
            }
            response.addEntries(entry);
        }
        return response.build();
    }
}
