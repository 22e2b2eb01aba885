package io.raftmq.rocketmq;

import static io.raftmq.rocketmq.Clients.await;
import static io.raftmq.rocketmq.Clients.bodies;
import static io.raftmq.rocketmq.Clients.message;
import static io.raftmq.rocketmq.Clients.name;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.RequestCallback;
import org.apache.rocketmq.client.utils.MessageUtil;
import org.apache.rocketmq.common.message.Message;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A producer's requests, answered by a consumer. */
class RequestReplyTest {
    private static final int CONCURRENT = 100;

    private final Clients clients = new Clients();

    @AfterEach
    void shutDown() {
        clients.close();
    }

    @Test
    void eachRequestGetsItsOwnReply() throws Exception {
        String topic = name("quotes");
        DefaultMQProducer replier = clients.producer();
        replier.send(message(topic, "other", "creates the topic"));
        DefaultMQPushConsumer consumer = clients.pushConsumer(name("pricing"), topic, "ask");
        consumer.registerMessageListener((MessageListenerConcurrently) (requests, context) -> {
            try {
                byte[] body = ("re " + bodies(requests).get(0)).getBytes(UTF_8);
                replier.send(MessageUtil.createReplyMessage(requests.get(0), body));
                return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
            } catch (Exception e) {
                throw new IllegalStateException(e);
            }
        });
        consumer.start();

        DefaultMQProducer requester = clients.producer();
        String compressed = "large ".repeat(2_000);
        assertThat(bodies(List.of(requester.request(message(topic, "ask", compressed), 60_000))))
                .containsExactly("re " + compressed);

        Map<Integer, String> replies = new ConcurrentHashMap<>();
        for (int i = 0; i < CONCURRENT; i++) {
            int number = i;
            RequestCallback callback = new RequestCallback() {
                @Override
                public void onSuccess(Message reply) {
                    // 5.x also reports the completed send, without a reply.
                    if (reply != null) {
                        replies.put(number, new String(reply.getBody(), UTF_8));
                    }
                }

                @Override
                public void onException(Throwable e) {
                    replies.put(number, e.toString());
                }
            };
            requester.request(message(topic, "ask", "q" + i), callback, 60_000);
        }
        await("all replies", () -> replies.size() == CONCURRENT);
        assertThat(replies).allSatisfy((number, reply) -> assertThat(reply).isEqualTo("re q" + number));
    }
}
