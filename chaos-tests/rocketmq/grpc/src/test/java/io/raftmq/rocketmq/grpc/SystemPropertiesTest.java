package io.raftmq.rocketmq.grpc;

import static io.raftmq.rocketmq.grpc.Fixture.LONG;
import static io.raftmq.rocketmq.grpc.Fixture.await;
import static io.raftmq.rocketmq.grpc.Fixture.receive;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.lang.reflect.Field;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.rocketmq.client.apis.consumer.FilterExpression;
import org.apache.rocketmq.client.apis.consumer.FilterExpressionType;
import org.apache.rocketmq.client.apis.producer.Producer;
import org.apache.rocketmq.client.apis.producer.TransactionResolution;
import org.apache.rocketmq.client.consumer.PopCallback;
import org.apache.rocketmq.client.consumer.PopResult;
import org.apache.rocketmq.client.producer.LocalTransactionState;
import org.apache.rocketmq.client.producer.TransactionListener;
import org.apache.rocketmq.client.producer.TransactionMQProducer;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageBatch;
import org.apache.rocketmq.common.message.MessageConst;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.remoting.protocol.header.PopMessageRequestHeader;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The rules of docs/reference/rocketmq-properties.md, with the classic and the gRPC client. */
class SystemPropertiesTest {
    @AutoClose
    private final Fixture fixture = new Fixture().partitions(1);

    private final TransactionMQProducer classic = new TransactionMQProducer(fixture.group);

    @BeforeEach
    void startProducer() throws Exception {
        ClientSettings.configure(classic, Fixture.broker().nameServers());
        classic.setInstanceName(fixture.topic);
        classic.start();
    }

    @AfterEach
    void stopProducer() {
        classic.shutdown();
    }

    @Test
    void theReferenceListsEveryPropertyOfTheClient() throws Exception {
        String page = Files.readString(Path.of("../../../docs/reference/rocketmq-properties.md"));
        List<Object> names = new ArrayList<>(MessageConst.STRING_HASH_SET);
        for (Field field : MessageConst.class.getFields()) {
            if (field.getName().startsWith("PROPERTY_") && !field.getName().endsWith("_PREFIX")) {
                names.add(field.get(null));
            }
        }
        assertThat(names).isNotEmpty().allMatch(name -> page.contains("`" + name + "`"));
    }

    @Test
    void prioritiesOrderAndReachBothKindsOfConsumer() throws Exception {
        Producer grpc = fixture.producer();
        classic.send(message("none"));
        classic.send(withPriority(0));
        grpc.send(fixture.message("p0").setPriority(0).build());
        classic.send(List.of(withPriority(2), withPriority(50)));
        grpc.send(fixture.message("p5").setPriority(5).build());
        classic.send(withPriority(7));

        assertThat(pop(7)).map(Message::getPriority).containsExactly(50, 7, 5, 2, -1, 0, 0);
        assertThat(receive(fixture.simple(), 7, LONG))
                .allSatisfy(each -> assertThat(each.getProperties()).isEmpty())
                .map(each -> each.getPriority().orElse(-1))
                .containsExactly(9, 7, 5, 2, -1, 0, 0);
        var filter =
                new FilterExpression("_SYS_MSG_PRIORITY_ = 5 OR _SYS_MSG_PRIORITY_ = 50", FilterExpressionType.SQL92);
        assertThat(receive(fixture.simple(fixture.group + "_sql", fixture.topic, filter), 2, LONG))
                .map(Fixture::body)
                .containsExactlyInAnyOrder("p5", "p50");
    }

    @Test
    void thePriorityExamplePrintsWhatTheGuideShows() throws Exception {
        for (int priority : List.of(0, 5, 9)) {
            classic.send(withPriority(priority));
        }
        List<String> printed =
                pop(3).stream().map(each -> "priority " + each.getPriority()).toList();
        assertThat(Files.readString(Path.of("../../../docs/semantics/lanes.md")))
                .contains(
                        "message.setPriority(9)",
                        "priorities 0, 5 and 9",
                        "```text\n" + String.join("\n", printed) + "\n```");
    }

    @Test
    void aForwardedMessageKeepsItsPriorityAndLosesItsReceipt() throws Exception {
        classic.send(withPriority(4));
        MessageExt received = pop(1).get(0);
        classic.send(received);
        classic.send(List.<Message>of(received));
        assertThat(receive(fixture.simple(), 3, LONG)).allSatisfy(each -> {
            assertThat(each.getProperties()).doesNotContainKey("POP_CK");
            assertThat(each.getPriority()).contains(4);
        });
    }

    @Test
    void propertiesWithoutEffectAreReportedAndTheirMessagesDelivered() throws Exception {
        Message light = message("light");
        light.putUserProperty("INNER_MULTI_DISPATCH", "%LMQ%a");
        classic.send(light);
        fixture.producer()
                .send(fixture.message("late").addProperty("DELAY", "18").build());
        assertThat(receive(fixture.simple(), 2, LONG)).map(Fixture::body).containsExactlyInAnyOrder("light", "late");
        awaitReport("INNER_MULTI_DISPATCH");
        awaitReport("DELAY");
    }

    @Test
    void aBatchTakesNoTransactionAndNoPriorityOfItsOwn() throws Exception {
        classic.setTransactionListener(new TransactionListener() {
            @Override
            public LocalTransactionState executeLocalTransaction(Message message, Object argument) {
                return LocalTransactionState.ROLLBACK_MESSAGE;
            }

            @Override
            public LocalTransactionState checkLocalTransaction(MessageExt message) {
                return LocalTransactionState.ROLLBACK_MESSAGE;
            }
        });
        assertThatThrownBy(() -> classic.sendMessageInTransaction(batch("rolled back"), null))
                .hasStackTraceContaining("a batch cannot be sent in a transaction");
        Message batch = batch("urgent");
        batch.setPriority(3);
        assertThat(classic.send(batch).getQueueOffset()).isZero();
        awaitReport("_SYS_MSG_PRIORITY_");
    }

    @Test
    void aGrpcProducerPostponesItsCheckWithTheImmunityProperty() throws Exception {
        List<String> checked = new CopyOnWriteArrayList<>();
        Producer producer = fixture.producer(message -> {
            checked.add(Fixture.body(message));
            return TransactionResolution.UNKNOWN;
        });
        producer.send(
                fixture.message("immune")
                        .addProperty("CHECK_IMMUNITY_TIME_IN_SECONDS", "3600")
                        .build(),
                producer.beginTransaction());
        producer.send(fixture.message("usual").build(), producer.beginTransaction());
        await("two checks", () -> checked.size() >= 2);
        assertThat(checked).containsOnly("usual");
    }

    private Message message(String body) {
        return new Message(fixture.topic, body.getBytes(StandardCharsets.UTF_8));
    }

    private Message withPriority(int priority) {
        Message message = message("p" + priority);
        message.setPriority(priority);
        return message;
    }

    private Message batch(String body) {
        MessageBatch batch = MessageBatch.generateFromList(List.of(message(body)));
        batch.setBody(batch.encode());
        return batch;
    }

    private void awaitReport(String name) throws Exception {
        await(
                "the report of " + name,
                () -> Fixture.admin().groupRefusals("").stream()
                        .anyMatch(row -> row.kind().equals("property")
                                && row.topic().equals(fixture.topic)
                                && row.reason().contains(name + " has no effect")));
    }

    private List<MessageExt> pop(int count) throws Exception {
        List<MessageExt> messages = new ArrayList<>();
        await(count + " popped messages", () -> {
            PopMessageRequestHeader header = new PopMessageRequestHeader();
            header.setConsumerGroup(fixture.group + "_pop");
            header.setTopic(fixture.topic);
            header.setQueueId(0);
            header.setMaxMsgNums(3);
            header.setInvisibleTime(LONG.toMillis());
            CompletableFuture<PopResult> popped = new CompletableFuture<>();
            classic.getDefaultMQProducerImpl()
                    .getMqClientFactory()
                    .getMQClientAPIImpl()
                    .popMessageAsync(
                            "raftmq", Fixture.broker().values("namesrv").get(0), header, 30_000, new PopCallback() {
                                @Override
                                public void onSuccess(PopResult result) {
                                    popped.complete(result);
                                }

                                @Override
                                public void onException(Throwable thrown) {
                                    popped.completeExceptionally(thrown);
                                }
                            });
            if (popped.get().getMsgFoundList() != null) {
                messages.addAll(popped.get().getMsgFoundList());
            }
            return messages.size() >= count;
        });
        return messages;
    }
}
