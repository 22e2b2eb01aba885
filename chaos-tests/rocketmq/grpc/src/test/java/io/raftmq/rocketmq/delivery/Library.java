package io.raftmq.rocketmq.delivery;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftmq.client.ConsumeResult;
import io.raftmq.client.PushConsumer;
import io.raftmq.client.PushConsumerOptions;
import io.raftmq.rocketmq.grpc.ClientSettings;
import io.raftmq.rocketmq.grpc.Fixture;
import java.lang.reflect.Field;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.apache.rocketmq.client.apis.consumer.FilterExpression;
import org.apache.rocketmq.client.apis.consumer.FilterExpressionType;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.MessageSelector;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.impl.MQClientManager;
import org.apache.rocketmq.client.impl.consumer.DefaultMQPushConsumerImpl;

/** A driver for each protocol. The clients keep their default start position; only their timers are shortened. */
public enum Library {
    NATIVE {
        @Override
        public AutoCloseable start(Site site, Member member) {
            return startNative(PushConsumerOptions.builder(member.group().name()), site, member);
        }
    },
    CLASSIC {
        @Override
        public AutoCloseable start(Site site, Member member) throws Exception {
            return startClassic(new DefaultMQPushConsumer(member.group().name()), site, member);
        }
    },
    GRPC {
        @Override
        public AutoCloseable start(Site site, Member member) throws Exception {
            Map<String, FilterExpression> filters = new HashMap<>();
            member.subscriptions()
                    .forEach((topic, filter) -> filters.put(
                            topic,
                            filter.startsWith(SQL)
                                    ? new FilterExpression(filter.substring(SQL.length()), FilterExpressionType.SQL92)
                                    : new FilterExpression(filter)));
            return Fixture.PROVIDER
                    .newPushConsumerBuilder()
                    .setClientConfiguration(
                            ClientSettings.grpc(site.grpcEndpoints()).build())
                    .setConsumerGroup(member.group().name())
                    .setConsumptionThreadCount(THREADS)
                    .setSubscriptionExpressions(filters)
                    .setMessageListener(message -> member.listener().test(Fixture.body(message))
                            ? org.apache.rocketmq.client.apis.consumer.ConsumeResult.SUCCESS
                            : org.apache.rocketmq.client.apis.consumer.ConsumeResult.FAILURE)
                    .build();
        }
    },
    HTTP {
        @Override
        public AutoCloseable start(Site site, Member member) throws Exception {
            return new HttpWorker(site.httpAddresses(), member).start();
        }
    },

    /** The classic client in POP mode. */
    POP {
        @Override
        @SuppressWarnings("deprecation")
        public AutoCloseable start(Site site, Member member) throws Exception {
            for (String topic : member.subscriptions().keySet()) {
                site.usePop(member.group(), topic);
            }
            DefaultMQPushConsumer consumer =
                    new DefaultMQPushConsumer(member.group().name());
            consumer.setClientRebalance(false);
            // POP has its own table of delays, in seconds, and no setter for it.
            Field delays = DefaultMQPushConsumerImpl.class.getDeclaredField("popDelayLevel");
            delays.setAccessible(true);
            ((int[]) delays.get(consumer.getDefaultMQPushConsumerImpl()))[1] = 1;
            Predicate<String> onlyPopped = body ->
                    consumer.getDefaultMQPushConsumerImpl().getRebalanceImpl().getProcessQueueTable().keySet().stream()
                            .allMatch(queue -> queue.getTopic().startsWith("%RETRY%"));
            return startClassic(
                    consumer,
                    site,
                    new Member(member.group(), member.subscriptions(), member.id(), onlyPopped.and(member.listener())));
        }
    };

    private static final int THREADS = 2;
    private static final String SQL = "sql:";

    /** Returns when the library's own start has returned. Closing the result shuts the consumer down. */
    public abstract AutoCloseable start(Site site, Member member) throws Exception;

    /** One for each protocol. */
    public static List<Library> protocols() {
        return List.of(NATIVE, CLASSIC, GRPC, HTTP);
    }

    static AutoCloseable startNative(PushConsumerOptions.Builder options, Site site, Member member) {
        member.subscriptions().forEach(options::subscribe);
        PushConsumer consumer = site.nativeClient()
                .pushConsumer(
                        options.threads(THREADS).build(),
                        message -> member.listener().test(new String(message.body(), UTF_8))
                                ? ConsumeResult.SUCCESS
                                : ConsumeResult.RETRY);
        consumer.start();
        return consumer;
    }

    private static AutoCloseable startClassic(DefaultMQPushConsumer consumer, Site site, Member member)
            throws Exception {
        consumer.registerMessageListener((MessageListenerConcurrently) (messages, context) -> {
            context.setDelayLevelWhenNextConsume(1);
            return member.listener().test(new String(messages.get(0).getBody(), UTF_8))
                    ? ConsumeConcurrentlyStatus.CONSUME_SUCCESS
                    : ConsumeConcurrentlyStatus.RECONSUME_LATER;
        });
        return startWithOwnListener(consumer, site, member);
    }

    /** Starts a classic consumer whose listener is registered already. */
    public static AutoCloseable startWithOwnListener(DefaultMQPushConsumer consumer, Site site, Member member)
            throws Exception {
        ClientSettings.configure(consumer, site.nameServers());
        consumer.setInstanceName(member.id());
        consumer.setConsumeThreadMin(THREADS);
        consumer.setMaxReconsumeTimes(member.group().retries());
        consumer.setPollNameServerInterval(2_000);
        consumer.setHeartbeatBrokerInterval(3_000);
        consumer.setPersistConsumerOffsetInterval(500);
        consumer.setAwaitTerminationMillisWhenShutdown(Site.TIMEOUT_MS);
        for (var subscription : member.subscriptions().entrySet()) {
            String filter = subscription.getValue();
            if (filter.startsWith(SQL)) {
                consumer.subscribe(subscription.getKey(), MessageSelector.bySql(filter.substring(SQL.length())));
            } else {
                consumer.subscribe(subscription.getKey(), filter);
            }
        }
        synchronized (CLASSIC) {
            consumer.start();
            // A later client with this id then gets its own connections, as it would in another process.
            MQClientManager.getInstance().removeClientFactory(consumer.buildMQClientId());
        }
        return consumer::shutdown;
    }

    boolean isClassicClient() {
        return this == CLASSIC || this == POP;
    }

    boolean isRocketMq() {
        return isClassicClient() || this == GRPC;
    }
}
