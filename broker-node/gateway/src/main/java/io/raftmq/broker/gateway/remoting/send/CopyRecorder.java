package io.raftmq.broker.gateway.remoting.send;

import io.raftmq.broker.api.Request;
import io.raftmq.broker.gateway.common.Availability;
import io.raftmq.broker.gateway.common.Futures;
import io.raftmq.broker.gateway.common.GatewayServices;
import io.raftmq.broker.gateway.common.Send;
import io.raftmq.broker.gateway.remoting.codec.PulledFrom;
import io.raftmq.broker.gateway.remoting.codec.RefusedException;
import io.raftmq.broker.gateway.remoting.codec.ResponseCode;
import io.raftmq.broker.gateway.remoting.session.Exchange;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.SystemTopic;
import io.raftmq.client.wire.proto.ClassicAction;
import io.raftmq.client.wire.proto.ClassicQueueRequest;
import io.raftmq.meta.model.ConsumerGroup;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.model.Topic;
import io.raftmq.meta.record.FeatureLevel;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Records a retry or dead letter in its original's partition, so that a recovery that loses the copy delivers the original again. */
record CopyRecorder(GatewayServices node, Exchange exchange, String group, PulledFrom original) {
    private static final Logger LOG = LoggerFactory.getLogger(CopyRecorder.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    /**
     * Empty unless the send is a consumer's own copy of a message that it pulled.
     *
     * @throws RefusedException if the original's queue is unavailable, since each of the client's attempts would store another copy
     */
    static Optional<CopyRecorder> ofSend(GatewayServices node, Exchange exchange, SendHeader header) {
        MetadataImage image = exchange.image();
        String group = SystemTopic.groupOf(header.topic());
        if (group == null || !isNeeded(image, group) || !exchange.mayBe(group)) {
            return Optional.empty();
        }
        return PulledFrom.read(header.properties(), group)
                .flatMap(original -> image.topic(original.topicUid())
                        .filter(topic -> original.partition() < topic.partitions() && exchange.mayReceive(topic.name()))
                        .map(topic -> {
                            requireAvailable(node, topic, original.partition());
                            return new CopyRecorder(node, exchange, group, original);
                        }));
    }

    private static void requireAvailable(GatewayServices node, Topic topic, int partition) {
        if (!Availability.isAvailable(node.api(), topic, partition)) {
            throw new RefusedException(
                    ResponseCode.SERVICE_NOT_AVAILABLE,
                    "queue " + partition + " of topic " + topic.name()
                            + ", which holds the original message, is unavailable; retry later");
        }
    }

    private static boolean isNeeded(MetadataImage image, String group) {
        return image.sites().hasStandby()
                && image.group(group).map(ConsumerGroup::classic).orElse(true);
    }

    /** Without a standby site, only a lost majority can separate a copy from the commit past its original. */
    private boolean isUseful(MetadataImage image) {
        return image.featureLevel() >= FeatureLevel.CLASSIC_POSITIONS
                && image.nodes().size() > 1
                && image.group(group).filter(ConsumerGroup::classic).isPresent();
    }

    /** Completes once the copy is both stored in {@code topic} and recorded. Only with a standby site does a failure to record count. */
    CompletableFuture<Send.Stored> record(Topic topic, CompletableFuture<Send.Stored> stored) {
        boolean needed = isNeeded(exchange.image(), group);
        if (!needed && !isUseful(exchange.image())) {
            return stored;
        }
        return exchange.onLoop(stored)
                .thenCompose(copy -> exchange.call(Request.of(ApiKey.CLASSIC_QUEUE, request(topic, copy))
                                .withTimeout(TIMEOUT))
                        .handle((recorded, failure) -> {
                            if (failure != null && needed) {
                                throw Futures.rethrow(failure);
                            } else if (failure != null) {
                                // A refusal would make the client store a second copy, which does not name its
                                // original.
                                LOG.debug("a send-back of group {} was not recorded", group, failure);
                            }
                            return copy;
                        }));
    }

    private ClassicQueueRequest request(Topic topic, Send.Stored copy) {
        return ClassicQueueRequest.newBuilder()
                .setAction(ClassicAction.CLASSIC_SENT_BACK)
                .setGroup(group)
                .setTopicUid(original.topicUid())
                .setPartition(original.partition())
                .setOffset(original.offset())
                .setCopyCluster(node.links().introduction().getClusterId().hashCode())
                .setCopyTopicUid(topic.uid())
                .setCopyPartition(copy.partition())
                .setCopyHeld(copy.held())
                .setCopyPosition(copy.positions().get(0))
                .build();
    }
}
