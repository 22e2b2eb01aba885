package io.raftmq.client.request;

import io.raftmq.client.ConsumeResult;
import io.raftmq.client.FailureCode;
import io.raftmq.client.MessageListener;
import io.raftmq.client.MessageView;
import io.raftmq.client.Producer;
import io.raftmq.client.ProducerOptions;
import io.raftmq.client.RaftMqException;
import io.raftmq.client.Replier;
import io.raftmq.client.SendReceipt;
import java.util.EnumSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The {@link Replier}: sends replies through a producer. */
public final class TopicReplier implements Replier {
    private static final Logger LOG = LoggerFactory.getLogger(TopicReplier.class);

    private static final Set<FailureCode> HOPELESS =
            EnumSet.of(FailureCode.UNKNOWN_TOPIC, FailureCode.UNKNOWN_PARTITION, FailureCode.MESSAGE_TOO_LARGE);

    private final Producer producer;
    private final ReplyTopics topics;
    private final Runnable onClose;

    /**
     * @param producer of this replier alone; creates no topics
     * @param onClose run once, when the replier is closed
     */
    public TopicReplier(Producer producer, ReplyTopics topics, Runnable onClose) {
        this.producer = producer;
        this.topics = topics;
        this.onClose = onClose;
    }

    /** The options for a replier's producer: as given, but it creates no topics. */
    public static ProducerOptions sending(ProducerOptions given) {
        return new ProducerOptions(
                given.producerGroup(),
                given.idempotent(),
                given.deliveryTimeout(),
                given.maxBlock(),
                given.bufferBytes(),
                given.bufferMessages(),
                given.failWhenFull(),
                given.maxBatchBytes(),
                given.maxMessageBytes(),
                given.maxInFlight(),
                given.compression(),
                false,
                given.partitionSelector(),
                given.retryOtherPartition(),
                given.bornHost(),
                given.interceptors(),
                given.partitionTimeSlice());
    }

    @Override
    public boolean isRequest(MessageView message) {
        ReplyAddress address = ReplyAddress.of(message);
        return address != null && topics.allow(address);
    }

    @Override
    public SendReceipt reply(MessageView request, byte[] body) {
        return producer.send(addressOf(request).reply(body));
    }

    @Override
    public CompletableFuture<SendReceipt> replyAsync(MessageView request, byte[] body) {
        return producer.sendAsync(addressOf(request).reply(body));
    }

    private ReplyAddress addressOf(MessageView request) {
        ReplyAddress address = ReplyAddress.of(request);
        if (address == null) {
            throw new IllegalArgumentException(request + " is not a request: it has no reply address");
        }
        if (!topics.allow(address)) {
            throw new IllegalArgumentException(notAllowed(request, address));
        }
        return address;
    }

    private String notAllowed(MessageView request, ReplyAddress address) {
        return request + " gets no reply: its reply topic "
                + address.partition().topic() + " is not one of this replier's, " + topics
                + ". To allow it, pass it to RaftMqClient.replier or list it in the system property "
                + ReplyTopics.PROPERTY;
    }

    @Override
    public MessageListener listener(Answering answering) {
        return message -> {
            try {
                byte[] body = answering.answer(message);
                ReplyAddress address = ReplyAddress.of(message);
                if (address != null && topics.allow(address)) {
                    replyIfPossible(message, body);
                } else if (address != null) {
                    LOG.warn("{}", notAllowed(message, address));
                }
                return ConsumeResult.SUCCESS;
            } catch (Exception e) {
                LOG.warn("{} got no reply and will be redelivered", message, e);
                return ConsumeResult.RETRY;
            }
        };
    }

    /** What can never be stored is not worth handling the request once more. */
    private void replyIfPossible(MessageView request, byte[] body) {
        try {
            reply(request, body);
        } catch (RaftMqException e) {
            if (!HOPELESS.contains(e.code())) {
                throw e;
            }
            LOG.warn("{} was handled, but its reply is dropped: {}", request, e.getMessage());
        }
    }

    @Override
    public void close() {
        producer.close();
        onClose.run();
    }
}
