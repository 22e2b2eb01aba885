package io.raftmq.broker.tool.dump;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.raftmq.client.wire.MessageRecord;
import io.raftmq.store.GroupId;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.time.Instant;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/**
 * Builds the lines of one partition. A message has the keys of {@code raftmq consume --json}.
 *
 * @param topic null if the metadata does not name it
 */
record Lines(GroupId id, @Nullable String topic) {
    ObjectNode start(LineType type, boolean committed) {
        return JsonNodeFactory.instance
                .objectNode()
                .put("type", type.toString())
                .put("committed", committed)
                .put("topic", topic)
                .put("topicUid", id.topicUid())
                .put("partition", id.partition());
    }

    ObjectNode queued(LineType type, boolean committed, long offset, long storeTimeMs, MessageRecord message) {
        return add(start(type, committed).put("id", idPrefix() + offset).put("offset", offset), storeTimeMs, message);
    }

    ObjectNode held(LineType type, boolean committed, long heldId, long storeTimeMs, MessageRecord message) {
        return add(start(type, committed).put("id", idPrefix() + "h" + heldId).putNull("offset"), storeTimeMs, message);
    }

    ObjectNode salvaged(LineType type, long storeTimeMs, MessageRecord message) {
        return add(start(type, false).put("salvaged", true).putNull("id").putNull("offset"), storeTimeMs, message);
    }

    static String time(long ms) {
        return Instant.ofEpochMilli(ms).toString();
    }

    private String idPrefix() {
        return Long.toHexString(id.topicUid()) + "-" + id.partition() + "-";
    }

    private static ObjectNode add(ObjectNode line, long storeTimeMs, MessageRecord message) {
        line.put("tag", message.tag());
        message.keys().forEach(line.putArray("keys")::add);
        line.put("uniqueId", message.uniqueId());
        message.properties().forEach(line.putObject("properties")::put);
        line.put("messageGroup", message.messageGroup())
                .put("flag", message.flag())
                .put("priority", message.priority())
                .put("bornTime", time(message.bornMs()))
                .put("bornHost", message.bornHost())
                .put("storeTime", time(storeTimeMs))
                .put("bodyBase64", Base64.getEncoder().encodeToString(message.body()))
                .put("attempt", 1);
        try { // stops at the first byte that is no text
            return line.put(
                    "body",
                    UTF_8.newDecoder().decode(ByteBuffer.wrap(message.body())).toString());
        } catch (CharacterCodingException binary) {
            return line;
        }
    }

    /** The partition, as a gap names it. */
    @Override
    public String toString() {
        return (topic == null ? "topic uid " + id.topicUid() : "topic " + topic) + " partition " + id.partition();
    }
}
