package io.raftmq.broker.gateway.remoting.send;

import io.raftmq.broker.gateway.common.RetryLimits;
import io.raftmq.broker.gateway.remoting.codec.Command;
import io.raftmq.broker.gateway.remoting.codec.MessageFields;
import io.raftmq.broker.gateway.remoting.codec.PropertyText;
import io.raftmq.client.wire.SystemTopic;
import io.raftmq.meta.model.MetadataImage;
import java.util.LinkedHashMap;
import java.util.Map;

/** The fields of a send request, which have long names in the first version and one letter in the second. */
record SendHeader(
        String producerGroup,
        String topic,
        int defaultQueues,
        int queueId,
        int sysFlag,
        long bornMs,
        int flag,
        Map<String, String> properties,
        int reconsumeTimes,
        int maxReconsumeTimes,
        boolean batch) {
    static final int SEND_MESSAGE = 10;
    static final int SEND_MESSAGE_V2 = 310;
    static final int SEND_BATCH_MESSAGE = 320;

    private static final int DEFAULT_QUEUES = 4;

    static SendHeader read(Command request, MetadataImage image) {
        boolean letters = !request.fields().containsKey("topic");
        String topic = request.text(letters ? "b" : "topic");
        int retries = SystemTopic.RETRY.matches(topic)
                ? RetryLimits.of(image, SystemTopic.RETRY.group(topic))
                : RetryLimits.DEFAULT;
        return new SendHeader(
                request.text(letters ? "a" : "producerGroup", ""),
                topic,
                request.integer(letters ? "d" : "defaultTopicQueueNums", DEFAULT_QUEUES),
                request.integer(letters ? "e" : "queueId"),
                request.integer(letters ? "f" : "sysFlag", 0),
                request.number(letters ? "g" : "bornTimestamp"),
                request.integer(letters ? "h" : "flag", 0),
                PropertyText.read(request.text(letters ? "i" : "properties", "")),
                request.integer(letters ? "j" : "reconsumeTimes", 0),
                request.integer(letters ? "l" : "maxReconsumeTimes", retries),
                request.code() == SEND_BATCH_MESSAGE || request.isTrue(letters ? "m" : "batch"));
    }

    /** This send to a retry topic, redirected to the group's dead-letter topic without its delay. */
    SendHeader asDeadLetter() {
        Map<String, String> undelayed = new LinkedHashMap<>(properties);
        MessageFields.setLevel(undelayed, 0);
        return new SendHeader(
                producerGroup,
                SystemTopic.DLQ.of(SystemTopic.RETRY.group(topic)),
                1,
                -1,
                sysFlag,
                bornMs,
                flag,
                undelayed,
                reconsumeTimes,
                maxReconsumeTimes,
                batch);
    }
}
