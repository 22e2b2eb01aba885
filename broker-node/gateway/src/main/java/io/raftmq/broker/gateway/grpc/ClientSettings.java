package io.raftmq.broker.gateway.grpc;

import io.raftmq.broker.gateway.grpc.codec.ProtoTimes;
import io.raftmq.broker.gateway.grpc.codec.Statuses;
import io.raftmq.broker.gateway.grpc.proto.ClientType;
import io.raftmq.broker.gateway.grpc.proto.CustomizedBackoff;
import io.raftmq.broker.gateway.grpc.proto.ExponentialBackoff;
import io.raftmq.broker.gateway.grpc.proto.Metric;
import io.raftmq.broker.gateway.grpc.proto.RetryPolicy;
import io.raftmq.broker.gateway.grpc.proto.Settings;
import io.raftmq.broker.gateway.grpc.proto.Subscription;
import io.raftmq.broker.gateway.grpc.proto.TelemetryCommand;
import io.raftmq.client.wire.LiteTopics;
import io.raftmq.meta.model.GroupSettings;
import io.raftmq.meta.model.LiteBinding;
import io.raftmq.meta.model.RetryPolicy.Exponential;
import io.raftmq.meta.model.RetryPolicy.Ladder;

/** The settings that clients get in response to their own. */
final class ClientSettings {
    private static final int SEND_ATTEMPTS = 3;
    private static final ExponentialBackoff SEND_BACKOFF = exponential(10, 2, 1_000);
    /** Of a frame, for everything but the body. */
    private static final int HEADROOM_BYTES = 32 << 10;

    private static final int RECEIVE_BATCH = 32;
    /** A push consumer's shutdown waits for its open receives. */
    private static final long LONG_POLL_MS = 5_000;

    private ClientSettings() {}

    /** Each topic has its own size limit, which the gateway checks. Every topic takes every type of message. */
    static TelemetryCommand ofProducer(Settings asked, int maxFrameBytes) {
        int attempts = asked.getBackoffPolicy().getMaxAttempts();
        return command(asked.toBuilder()
                .setBackoffPolicy(RetryPolicy.newBuilder()
                        .setMaxAttempts(attempts > 0 ? attempts : SEND_ATTEMPTS)
                        .setExponentialBackoff(SEND_BACKOFF))
                .setPublishing(asked.getPublishing().toBuilder()
                        .setMaxBodySize(maxFrameBytes - HEADROOM_BYTES)
                        .setValidateMessageType(false)));
    }

    /** No consumer is told to be FIFO: the broker hands out one message of a message group at a time, and counts the attempts. */
    static TelemetryCommand ofConsumer(Settings asked, GroupSettings group) {
        // A lite push consumer would retry in its own process, beyond the consume timeout.
        // With one attempt it reports each failure as a dead letter, which the gateway turns into a retry.
        int attempts = asked.getClientType() == ClientType.LITE_PUSH_CONSUMER ? 1 : group.maxAttempts();
        RetryPolicy.Builder retries = RetryPolicy.newBuilder().setMaxAttempts(attempts);
        if (group.retry() instanceof Exponential backoff) {
            retries.setExponentialBackoff(exponential(backoff.initialMs(), backoff.multiplier(), backoff.maxMs()));
        } else if (group.retry() instanceof Ladder ladder) {
            retries.setCustomizedBackoff(CustomizedBackoff.newBuilder()
                    .addAllNext(
                            ladder.delaysMs().stream().map(ProtoTimes::duration).toList()));
        }
        Subscription.Builder subscription = asked.getSubscription().toBuilder();
        LiteBinding lite = group.attributes().lite();
        if (lite.isBound()) {
            subscription.setLiteSubscriptionQuota(lite.quota()).setMaxLiteTopicSize(LiteTopics.MAX_NAME_CHARS);
        }
        return command(asked.toBuilder()
                .setBackoffPolicy(retries)
                .setSubscription(subscription
                        .setFifo(false)
                        .setReceiveBatchSize(RECEIVE_BATCH)
                        .setLongPollingTimeout(ProtoTimes.duration(LONG_POLL_MS))));
    }

    private static ExponentialBackoff exponential(long initialMs, double multiplier, long maxMs) {
        return ExponentialBackoff.newBuilder()
                .setInitial(ProtoTimes.duration(initialMs))
                .setMultiplier((float) multiplier)
                .setMax(ProtoTimes.duration(maxMs))
                .build();
    }

    private static TelemetryCommand command(Settings.Builder settings) {
        return TelemetryCommand.newBuilder()
                .setStatus(Statuses.OK)
                .setSettings(settings.setMetric(Metric.getDefaultInstance()))
                .build();
    }
}
