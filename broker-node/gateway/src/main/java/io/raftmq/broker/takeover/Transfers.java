package io.raftmq.broker.takeover;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftmq.broker.access.DeniedOrigins;
import io.raftmq.broker.api.CallFailedException;
import io.raftmq.broker.api.Request;
import io.raftmq.broker.gateway.common.Futures;
import io.raftmq.broker.gateway.common.StoredRecord;
import io.raftmq.broker.gateway.remoting.codec.MessageFields;
import io.raftmq.broker.metrics.HiddenRefusals;
import io.raftmq.broker.metrics.Refusal;
import io.raftmq.broker.partition.model.deadletter.DeadLetter;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.CopyProperties;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.MessageRecord;
import io.raftmq.client.wire.SystemTopic;
import io.raftmq.client.wire.proto.AdoptRequest;
import io.raftmq.client.wire.proto.AdoptResponse;
import io.raftmq.client.wire.proto.DeadLetterInfo;
import io.raftmq.meta.model.ConsumerGroup;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.model.Topic;
import io.raftmq.store.GroupId;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/** Moves one failed message between a group's retry or dead-letter topic and the partition of its original. Blocks. */
final class Transfers {
    private final NodeCalls calls;
    private final Origins origins;
    private final HiddenRefusals refusals;

    Transfers(NodeCalls calls, HiddenRefusals refusals) {
        this.calls = calls;
        this.origins = new Origins(calls);
        this.refusals = refusals;
    }

    /** Makes a copy a retry or dead letter of its original's partition. One that has no place there ends in the dead-letter topic. */
    void adopt(ConsumerGroup group, GroupId from, StoredRecord stored, boolean dead) {
        // A recovery can lose a copy and keep its adoption. By its offset alone, the next copy would be a repeat.
        String key = Copies.key(Long.toString(from.topicUid()), from, stored.offset(), stored.storeTimeMs());
        adopt(group, from, stored, dead, !dead && group.classic(), UUID.nameUUIDFromBytes(key.getBytes(UTF_8)));
    }

    /**
     * The same for a retry in another group's topic.
     *
     * @param id by which the original's partition recognizes a repeat
     */
    void adoptUnread(ConsumerGroup group, GroupId from, StoredRecord stored, UUID id) {
        adopt(group, from, stored, false, true, id);
    }

    private void adopt(ConsumerGroup group, GroupId from, StoredRecord stored, boolean dead, boolean unread, UUID id) {
        MessageRecord copy = stored.message();
        if (dead && copy.properties().containsKey(MessageFields.MIRRORED)) {
            return;
        }
        Map<String, String> properties = new LinkedHashMap<>(copy.properties());
        MessageFields.suspendDedupeKey(properties);
        AdoptRequest.Builder request = AdoptRequest.newBuilder()
                .setGroup(group.name())
                .setAttempts(copy.reconsumeTimes())
                .setDead(dead)
                .setUnread(unread)
                .setResent(properties.containsKey(CopyProperties.RESENT))
                .setIdHigh(id.getMostSignificantBits())
                .setIdLow(id.getLeastSignificantBits());
        try {
            Origins.Origin origin = origins.find(group, copy);
            if (dead && group.classic() && !isListed(group, origin.partition())) {
                throw new CallFailedException(ErrorCode.MESSAGE_GONE, "the group does not consume its topic");
            }
            if (dead && !request.getResent() && !origin.stored() && origins.hasLetter(group, origin, copy)) {
                return;
            }
            request.setTopicUid(origin.partition().topicUid())
                    .setPartition(origin.partition().partition())
                    .setOffset(origin.offset());
            Request<AdoptResponse> adopt = Request.of(ApiKey.ADOPT, request.build());
            calls.call(origin.stored() ? adopt : adopt.withPayload(Copies.batchOf(with(properties, copy))));
        } catch (RuntimeException e) {
            boolean classicLetter = dead && group.classic();
            ErrorCode code = Futures.code(e);
            if (code != ErrorCode.MESSAGE_GONE && !(classicLetter && code == ErrorCode.DAMAGED_DATA)) {
                throw e;
            }
            if (classicLetter && !DeniedOrigins.of(copy).contains(DeniedOrigins.claimedBy(copy))) {
                // The copy itself becomes the letter.
                request.setTopicUid(from.topicUid())
                        .setPartition(from.partition())
                        .setOffset(stored.offset());
                calls.call(Request.of(ApiKey.ADOPT, request.build()));
                return;
            }
            String deadLetters = SystemTopic.DEAD.of(group.name());
            if (!dead) {
                MessageFields.setTransferKey(properties, Copies.key("", from, stored.offset(), stored.storeTimeMs()));
                calls.append(deadLetters, with(properties, copy));
            }
            refusals.report(new Refusal(
                    Refusal.Kind.RETRY,
                    "rocketmq",
                    group.name(),
                    DeniedOrigins.claimedBy(copy),
                    "",
                    "message " + copy.uniqueId()
                            + ", which a classic consumer sent back, cannot be passed to other consumers: "
                            + Futures.cause(e).getMessage(),
                    "It is kept in topic " + deadLetters + ", which any consumer can read."));
        }
    }

    /** Whether a list of the group's dead letters covers that partition. */
    private boolean isListed(ConsumerGroup group, GroupId partition) {
        MetadataImage image = calls.image();
        List<String> topics = image.group(group.name()).orElse(group).deadLetterTopics();
        return image.topic(partition.topicUid())
                .filter(topic -> topics.contains(topic.name()))
                .isPresent();
    }

    private static MessageRecord with(Map<String, String> properties, MessageRecord copy) {
        return Copies.plain(copy, copy.uniqueId(), properties, copy.reconsumeTimes());
    }

    /**
     * Copies a dead letter to the group's dead-letter topic; or to the retry topic, if it only could not be read by offset.
     *
     * @return whether it went to the retry topic, so that the letter must be removed
     */
    boolean mirror(ConsumerGroup group, Topic topic, GroupId from, DeadLetterInfo letter, MessageRecord message) {
        if (letter.getNote().equals(DeadLetter.NOTE_ADOPTED)) {
            return false;
        }
        String retries = SystemTopic.RETRY.of(group.name());
        boolean retry = letter.getNote().equals(DeadLetter.NOTE_UNREACHABLE)
                && group.subscriptions().containsKey(retries);
        Map<String, String> properties = Copies.properties(
                group.name(),
                topic.name(),
                message,
                Copies.key(topic.name(), from, letter.getNumber(), letter.getDeadMs()));
        if (!retry) {
            properties.put(MessageFields.MIRRORED, "true");
        }
        calls.append(
                retry ? retries : SystemTopic.DEAD.of(group.name()),
                Copies.plain(
                        message,
                        Copies.uniqueKey(from, letter.getOffset(), message),
                        properties,
                        letter.getAttempts()));
        return retry;
    }
}
