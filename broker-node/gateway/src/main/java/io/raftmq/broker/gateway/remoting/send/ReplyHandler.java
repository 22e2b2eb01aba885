package io.raftmq.broker.gateway.remoting.send;

import io.raftmq.broker.gateway.common.TopicNames;
import io.raftmq.broker.gateway.remoting.codec.Command;
import io.raftmq.broker.gateway.remoting.codec.PropertyText;
import io.raftmq.broker.gateway.remoting.codec.RefusedException;
import io.raftmq.broker.gateway.remoting.codec.ResponseCode;
import io.raftmq.broker.gateway.remoting.context.GatewayContext;
import io.raftmq.broker.gateway.remoting.session.ClientConnection;
import io.raftmq.broker.gateway.remoting.session.CommandHandler;
import io.raftmq.broker.gateway.remoting.session.Exchange;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** SEND_REPLY_MESSAGE: passes a reply to the client that made the request, on whichever node that is. Nothing is stored. */
final class ReplyHandler implements CommandHandler {
    static final int SEND_REPLY_MESSAGE = 324;
    static final int SEND_REPLY_MESSAGE_V2 = 325;

    private static final int PUSH_REPLY_MESSAGE_TO_CLIENT = 326;
    private static final String REPLY_TO_CLIENT = "REPLY_TO_CLIENT";
    private static final String CORRELATION_ID = "CORRELATION_ID";
    private static final int RETRY_MS = 50;

    /** A reply can be faster than the news of its requester's first heartbeat to another node. */
    private static final Duration WAIT_FOR_REQUESTER = Duration.ofSeconds(1);

    private final GatewayContext context;

    ReplyHandler(GatewayContext context) {
        this.context = context;
    }

    /** If the message is a request of its sender's own, and not one that it passes on, its reply will go to this connection. */
    static void noteRequest(GatewayContext context, ClientConnection connection, SendHeader header) {
        String correlationId = header.properties().get(CORRELATION_ID);
        if (correlationId != null
                && connection.clientId().equals(header.properties().get(REPLY_TO_CLIENT))) {
            context.relay().expectReply(connection, correlationId);
        }
    }

    @Override
    public CompletableFuture<Command> handle(Exchange exchange) {
        SendHeader header = SendHeader.read(exchange.request(), exchange.image());
        exchange.requireSend(header.topic());
        String replyTopic = context.settings().clusterName() + "_REPLY_TOPIC";
        String requester = header.properties().get(REPLY_TO_CLIENT);
        if (requester == null
                || !(header.topic().equals(replyTopic) || header.topic().endsWith("%" + replyTopic))) {
            throw new RefusedException(
                    ResponseCode.MESSAGE_ILLEGAL,
                    "a reply needs the topic " + replyTopic
                            + " and the property REPLY_TO_CLIENT; create it with MessageUtil.createReplyMessage");
        }
        return push(
                        exchange,
                        requester,
                        header.properties().getOrDefault(CORRELATION_ID, ""),
                        reply(exchange, header),
                        System.nanoTime() + WAIT_FOR_REQUESTER.toNanos())
                .thenApply(pushed -> exchange.request()
                        .success()
                        .withFields(Map.of(
                                "msgId", "0",
                                "queueId", Integer.toString(Math.max(0, header.queueId())),
                                "queueOffset", "0",
                                "MSG_REGION", "DefaultRegion",
                                "TRACE_ON", "true")));
    }

    /** The body stays compressed; the requester decompresses it by the system flag. */
    private Command reply(Exchange exchange, SendHeader header) {
        String now = Long.toString(System.currentTimeMillis());
        Map<String, String> properties = new LinkedHashMap<>(header.properties());
        properties.put("PUSH_REPLY_TIME", now);
        byte[] text = PropertyText.write(properties, context.counters().omittedProperties()::increment);
        InetSocketAddress broker = context.writer(exchange.connection()).broker();
        Map<String, String> fields = new HashMap<>();
        fields.put("producerGroup", header.producerGroup());
        fields.put("topic", header.topic());
        fields.put("defaultTopic", TopicNames.AUTO_CREATE);
        fields.put("defaultTopicQueueNums", Integer.toString(header.defaultQueues()));
        fields.put("queueId", Integer.toString(header.queueId()));
        fields.put("sysFlag", Integer.toString(header.sysFlag()));
        fields.put("bornTimestamp", Long.toString(header.bornMs()));
        fields.put("flag", Integer.toString(header.flag()));
        fields.put("properties", new String(text, StandardCharsets.UTF_8));
        fields.put("reconsumeTimes", Integer.toString(header.reconsumeTimes()));
        fields.put("bornHost", exchange.connection().address());
        fields.put("storeHost", broker.getAddress().getHostAddress() + ":" + broker.getPort());
        fields.put("storeTimestamp", now);
        return Command.request(PUSH_REPLY_MESSAGE_TO_CLIENT, fields)
                .withBody(exchange.request().body());
    }

    /** One-way: a client confirms every reply, even one that it no longer waits for, so its response would add nothing. */
    private CompletableFuture<Boolean> push(
            Exchange exchange, String requester, String correlationId, Command reply, long deadlineNanos) {
        return exchange.onLoop(context.relay().reply(requester, correlationId, reply))
                .thenCompose(sent -> {
                    if (sent) {
                        return CompletableFuture.completedFuture(true);
                    }
                    if (System.nanoTime() - deadlineNanos > 0) {
                        throw new RefusedException(
                                ResponseCode.SYSTEM_ERROR,
                                "the reply was not delivered: client " + RefusedException.quote(requester)
                                        + " is not connected or is not reading, or another user has the same id");
                    }
                    return exchange.after(RETRY_MS)
                            .thenCompose(due -> push(exchange, requester, correlationId, reply, deadlineNanos));
                });
    }
}
