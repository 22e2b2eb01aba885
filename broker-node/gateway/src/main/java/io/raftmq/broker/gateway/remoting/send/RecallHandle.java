package io.raftmq.broker.gateway.remoting.send;

import io.raftmq.broker.gateway.remoting.codec.RefusedException;
import io.raftmq.broker.gateway.remoting.codec.ResponseCode;
import io.raftmq.broker.gateway.remoting.route.Routes;
import java.nio.charset.StandardCharsets;
import java.util.Base64;

/**
 * Names a timer for RECALL_MESSAGE. Clients parse RocketMQ's five words (version, topic, broker, time, message id) and ignore
 * further ones, so the timer's place follows them.
 */
record RecallHandle(String topic, long dueMs, String messageId, long topicUid, int partition, long heldId) {
    private static final String VERSION = "v1";
    private static final int WORDS = 8;

    String encode() {
        String text = String.join(
                " ",
                VERSION,
                topic,
                Routes.BROKER,
                Long.toString(dueMs),
                messageId.replace(' ', '_'),
                Long.toString(topicUid),
                Integer.toString(partition),
                Long.toString(heldId));
        return Base64.getUrlEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    }

    /** @throws RefusedException unless {@link #encode} made the text */
    static RecallHandle decode(String handle) {
        try {
            String[] words =
                    new String(Base64.getUrlDecoder().decode(handle), StandardCharsets.UTF_8).split(" ", WORDS);
            if (words.length != WORDS || !words[0].equals(VERSION)) {
                throw invalid();
            }
            return new RecallHandle(
                    words[1],
                    Long.parseLong(words[3]),
                    words[4],
                    Long.parseLong(words[5]),
                    Integer.parseInt(words[6]),
                    Long.parseLong(words[7]));
        } catch (IllegalArgumentException e) {
            throw invalid();
        }
    }

    private static RefusedException invalid() {
        return new RefusedException(
                ResponseCode.ILLEGAL_OPERATION,
                "the recall handle is invalid; use the one from this cluster's send result");
    }
}
