package io.raftmq.rocketmq;

import static io.raftmq.rocketmq.Clients.await;
import static io.raftmq.rocketmq.Clients.bodies;
import static io.raftmq.rocketmq.Clients.collect;
import static io.raftmq.rocketmq.Clients.message;
import static io.raftmq.rocketmq.Clients.name;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.exception.MQBrokerException;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.SendCallback;
import org.apache.rocketmq.client.producer.SendResult;
import org.apache.rocketmq.client.producer.SendStatus;
import org.apache.rocketmq.client.producer.selector.SelectMessageQueueByHash;
import org.apache.rocketmq.common.compression.CompressionType;
import org.apache.rocketmq.common.compression.CompressorFactory;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.common.message.MessageQueue;
import org.apache.rocketmq.remoting.CommandCustomHeader;
import org.apache.rocketmq.remoting.RPCHook;
import org.apache.rocketmq.remoting.protocol.RemotingCommand;
import org.apache.rocketmq.remoting.protocol.SerializeType;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** The ways in which a producer sends. Every topic here is created by its first message. */
@Execution(ExecutionMode.CONCURRENT)
class SendTest {
    private static final int MAX_BODY = 4 << 20;
    private static final int SEND_MESSAGE = 10;
    private static final int SEND_MESSAGE_V2 = 310;
    private static final int MESSAGE_ILLEGAL = 13;

    private final Clients clients = new Clients();
    private final String topic = name("sends");

    @AfterEach
    void shutDown() {
        clients.close();
    }

    @Test
    void syncAsyncAndOneWay() throws Exception {
        DefaultMQProducer producer = clients.producer();
        Message first = message(topic, "paid", "sync");
        first.setFlag(7);
        SendResult sync = producer.send(first);
        CompletableFuture<SendResult> async = new CompletableFuture<>();
        producer.send(message(topic, "paid", "async"), new SendCallback() {
            @Override
            public void onSuccess(SendResult result) {
                async.complete(result);
            }

            @Override
            public void onException(Throwable failure) {
                async.completeExceptionally(failure);
            }
        });
        producer.sendOneway(message(topic, "paid", "one-way"));

        assertThat(sync.getSendStatus()).isEqualTo(SendStatus.SEND_OK);
        assertThat(sync.getQueueOffset()).isZero();
        assertThat(async.get(60, TimeUnit.SECONDS).getSendStatus()).isEqualTo(SendStatus.SEND_OK);
        List<MessageExt> received = receive(3);
        assertThat(bodies(received)).containsExactlyInAnyOrder("sync", "async", "one-way");
        assertThat(bodies(at(received, async.get()))).containsExactly("async");
        assertThat(at(received, sync)).singleElement().satisfies(found -> {
            assertThat(found.getMsgId()).isEqualTo(sync.getMsgId());
            assertThat(found.getTags()).isEqualTo("paid");
            assertThat(found.getFlag()).isEqualTo(7);
            assertThat(found.getReconsumeTimes()).isZero();
        });
    }

    @Test
    void theFirstSendCreatesTheTopicWithTheProducersQueueCount() throws Exception {
        DefaultMQProducer producer = producer(null, settings -> settings.setDefaultTopicQueueNums(3));
        producer.send(message(topic, "", "first"));

        DefaultMQPushConsumer consumer = clients.pushConsumer(name("readers"), topic, "*");
        List<MessageExt> received = collect(consumer);
        await("the first message", () -> !received.isEmpty());

        assertThat(consumer.fetchSubscribeMessageQueues(topic))
                .map(MessageQueue::getQueueId)
                .containsExactlyInAnyOrder(0, 1, 2);
    }

    @Test
    void aBatchStaysTogetherAndEachMessageKeepsItsFields() throws Exception {
        List<Message> batch = IntStream.range(0, 50)
                .mapToObj(i -> message(topic, "tag-" + i, "body-" + i))
                .toList();
        batch.forEach(each -> each.putUserProperty("copy", each.getTags()));

        SendResult sent = clients.producer().send(batch);

        List<MessageExt> received = receive(50);
        assertThat(bodies(received)).isEqualTo(bodies(batch));
        assertThat(received)
                .map(MessageExt::getMsgId)
                .containsExactly(sent.getMsgId().split(","));
        assertThat(sent.getOffsetMsgId().split(",")).hasSize(50).doesNotHaveDuplicates();
        for (int i = 0; i < 50; i++) {
            MessageExt found = received.get(i);
            assertThat(found.getQueueId()).isEqualTo(sent.getMessageQueue().getQueueId());
            assertThat(found.getQueueOffset()).isEqualTo(sent.getQueueOffset() + i);
            assertThat(List.of(found.getTags(), found.getUserProperty("copy"))).containsOnly("tag-" + i);
        }
    }

    @Test
    void aKeyKeepsItsQueueAndOrderWhenTheRouteIsRefreshed() throws Exception {
        // The first producer knows only the stand-in route of a new topic, the second its real route.
        for (int round = 0; round < 2; round++) {
            DefaultMQProducer producer = clients.producer();
            for (int i = 0; i < 3; i++) {
                for (int key = 0; key < 9; key++) {
                    producer.send(
                            message(topic, "key-" + key, "" + (round * 3 + i)), new SelectMessageQueueByHash(), key);
                }
            }
        }

        List<MessageExt> received = receive(54);
        for (int key = 0; key < 9; key++) {
            String tag = "key-" + key;
            List<MessageExt> ofKey =
                    received.stream().filter(each -> each.getTags().equals(tag)).toList();
            assertThat(ofKey).map(MessageExt::getQueueId).containsOnly(key % 4);
            assertThat(bodies(ofKey)).containsExactly("0", "1", "2", "3", "4", "5");
        }
    }

    @Test
    void aBodyHasAtMostFourMebibytes() throws Exception {
        DefaultMQProducer producer = producer(null, settings -> {
            settings.setMaxMessageSize(2 * MAX_BODY);
            settings.setCompressMsgBodyOverHowmuch(2 * MAX_BODY);
        });
        byte[] largest = new byte[MAX_BODY];
        new Random(1).nextBytes(largest);

        producer.send(new Message(topic, largest));

        assertThatThrownBy(() -> producer.send(new Message(topic, new byte[MAX_BODY + 1])))
                .isInstanceOfSatisfying(
                        MQBrokerException.class,
                        refused -> assertThat(refused.getResponseCode()).isEqualTo(MESSAGE_ILLEGAL));
        assertThat(receive(1)).singleElement().extracting(Message::getBody).isEqualTo(largest);
    }

    @Test
    void everyCompressionIsUndone() throws Exception {
        List<String> sent = new ArrayList<>();
        for (CompressionType type : CompressionType.values()) {
            sent.add((type + " ").repeat(50_000));
            compressing(clients.producer(), type).send(message(topic, "", sent.get(sent.size() - 1)));
        }

        assertThat(bodies(receive(3))).containsExactlyInAnyOrderElementsOf(sent);
    }

    @Test
    void seventeenKeysAndTextBeyondAsciiArriveUnchanged() throws Exception {
        Message sent = message(topic, "已付", "body");
        sent.setKeys(IntStream.range(0, 17).mapToObj(i -> "键-" + i).toList());
        sent.putUserProperty("größe", "a \"b\"\n\\ 😀");

        clients.producer().send(sent);

        MessageExt found = receive(1).get(0);
        assertThat(found.getKeys()).isEqualTo(sent.getKeys());
        assertThat(found.getTags()).isEqualTo("已付");
        assertThat(found.getUserProperty("größe")).isEqualTo(sent.getUserProperty("größe"));
    }

    /** The client's own switches for these two hold for a whole JVM, so a hook rewrites the requests instead. */
    @Test
    void binaryHeadersAndLongFieldNames() throws Exception {
        AtomicInteger rewritten = new AtomicInteger();
        Consumer<RemotingCommand> binary = request -> request.setSerializeTypeCurrentRPC(SerializeType.ROCKETMQ);
        Consumer<RemotingCommand> longNames = request -> {
            if (request.getCode() == SEND_MESSAGE_V2) {
                request.writeCustomHeader(withLongNames(request.readCustomHeader()));
                request.setCode(SEND_MESSAGE);
                rewritten.incrementAndGet();
            }
        };
        List<String> ids = new ArrayList<>();
        for (Consumer<RemotingCommand> rewrite : List.of(binary, longNames, longNames.andThen(binary))) {
            ids.add(producer(hook(rewrite), settings -> {})
                    .send(message(topic, "größe", "body"))
                    .getMsgId());
        }

        List<MessageExt> received = receive(3);
        assertThat(rewritten).hasValue(2);
        assertThat(received).map(MessageExt::getMsgId).containsExactlyInAnyOrderElementsOf(ids);
        assertThat(received).map(Message::getTags).containsOnly("größe");
    }

    @Test
    @SuppressWarnings("deprecation")
    void namespacesSeparateTopicsOfOneName() throws Exception {
        Map<String, List<MessageExt>> received = new TreeMap<>();
        String group = name("readers");
        for (String namespace : List.of("test", "live")) {
            producer(null, settings -> settings.setNamespace(namespace)).send(message(topic, "", namespace));
            DefaultMQPushConsumer consumer =
                    clients.add(new DefaultMQPushConsumer(group), DefaultMQPushConsumer::shutdown);
            consumer.setNamespace(namespace);
            consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
            consumer.subscribe(topic, "*");
            received.put(namespace, collect(consumer));
        }

        await("both messages", () -> received.values().stream().noneMatch(List::isEmpty));
        received.forEach((namespace, messages) -> {
            assertThat(bodies(messages)).containsExactly(namespace);
            assertThat(messages.get(0).getTopic()).isEqualTo(topic);
        });
    }

    @Test
    void withoutAutoCreationASendNeedsItsTopic() throws Exception {
        assumeTrue(Broker.isRaftMq(), "the external RocketMQ creates topics");
        try (Broker broker = Broker.start("no-auto-create", 3, "topic.auto-create=false");
                Clients own = new Clients(broker)) {
            DefaultMQProducer producer = own.producer();

            assertThatThrownBy(() -> producer.send(message(topic, "", "early")))
                    .isInstanceOf(MQClientException.class)
                    .hasMessageContaining("No route info of this topic");
            broker.raftmq("topic", "create", topic);
            assertThat(producer.send(message(topic, "", "in time")).getQueueOffset())
                    .isZero();
        }
    }

    private DefaultMQProducer producer(RPCHook hook, Consumer<DefaultMQProducer> settings) throws Exception {
        DefaultMQProducer producer =
                clients.add(new DefaultMQProducer(name("producers"), hook), DefaultMQProducer::shutdown);
        settings.accept(producer);
        producer.start();
        return producer;
    }

    /**
     * 4.9 takes its compressor from a system property. Its setter is in the producer's implementation, and changes only the flag
     * that names the compression.
     */
    @SuppressWarnings("deprecation")
    static DefaultMQProducer compressing(DefaultMQProducer producer, CompressionType type) throws Exception {
        boolean own = Stream.of(DefaultMQProducer.class.getMethods())
                .anyMatch(method -> method.getName().equals("setCompressType"));
        Object target = own ? producer : producer.getDefaultMQProducerImpl();
        target.getClass().getMethod("setCompressType", CompressionType.class).invoke(target, type);
        if (!own) {
            Field compressor = target.getClass().getDeclaredField("compressor");
            compressor.setAccessible(true);
            compressor.set(target, CompressorFactory.getCompressor(type));
        }
        return producer;
    }

    /** By queue and offset. */
    private List<MessageExt> receive(int count) throws Exception {
        List<MessageExt> received = collect(clients.pushConsumer(name("readers"), topic, "*"));
        await(count + " messages", () -> received.size() >= count);
        return received.stream()
                .sorted(Comparator.comparingInt(MessageExt::getQueueId).thenComparingLong(MessageExt::getQueueOffset))
                .toList();
    }

    private static List<MessageExt> at(List<MessageExt> messages, SendResult sent) {
        return messages.stream()
                .filter(each -> each.getQueueId() == sent.getMessageQueue().getQueueId()
                        && each.getQueueOffset() == sent.getQueueOffset())
                .toList();
    }

    private static RPCHook hook(Consumer<RemotingCommand> rewrite) {
        return new RPCHook() {
            @Override
            public void doBeforeRequest(String address, RemotingCommand request) {
                rewrite.accept(request);
            }

            @Override
            public void doAfterResponse(String address, RemotingCommand request, RemotingCommand response) {}
        };
    }

    /** By reflection, since the header's package differs between the client versions. */
    private static CommandCustomHeader withLongNames(CommandCustomHeader header) {
        try {
            return (CommandCustomHeader) header.getClass()
                    .getMethod("createSendMessageRequestHeaderV1", header.getClass())
                    .invoke(null, header);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }
}
