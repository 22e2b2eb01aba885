package io.raftmq.broker.gateway.remoting.send;

import io.raftmq.broker.gateway.remoting.codec.MessageFields;
import io.raftmq.broker.gateway.remoting.codec.RefusedException;
import io.raftmq.broker.gateway.remoting.codec.ResponseCode;
import io.raftmq.broker.gateway.remoting.codec.SentMessage;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** Copies a batch's own properties to its messages. Send hooks, such as those of tracing agents, see only the batch. */
final class BatchProperties {
    /** Bounds by how much a small request can grow. */
    private static final int MAX_COPIED_CHARS = 4 << 20;

    /** Even the shortest property costs a map entry. */
    private static final int MIN_PROPERTY_CHARS = 32;

    /** These identify, route or schedule one message, or describe the batch itself. */
    private static final Pattern RESERVED = Pattern.compile(
            "UNIQ_KEY|KEYS|TAGS|WAIT|DELAY|TRAN_MSG|PGROUP|RETRY_TOPIC|__SHARDINGKEY|(TIMER_|INNER_|_SYS_|raftmq\\.).*");

    private BatchProperties() {}

    /** Those that {@link #copy} leaves out, but for the keys, which automatic batching collects from the messages. */
    static Map<String, String> notCopied(Map<String, String> ofBatch) {
        Map<String, String> left = new LinkedHashMap<>(ofBatch);
        left.keySet().removeIf(RESERVED.asMatchPredicate().negate());
        left.remove(MessageFields.KEYS);
        return left;
    }

    /** A message's own value takes precedence. */
    static List<SentMessage> copy(Map<String, String> ofBatch, List<SentMessage> messages) {
        Map<String, String> shared = new LinkedHashMap<>(ofBatch);
        shared.keySet().removeIf(RESERVED.asMatchPredicate());
        long chars = shared.entrySet().stream()
                .mapToLong(each -> Math.max(
                        MIN_PROPERTY_CHARS,
                        each.getKey().length() + each.getValue().length()))
                .sum();
        if (chars * messages.size() > MAX_COPIED_CHARS) {
            throw new RefusedException(
                    ResponseCode.MESSAGE_ILLEGAL,
                    "the batch's own properties exceed 4 MiB once they are copied to its " + messages.size()
                            + " messages; send smaller batches");
        }
        messages.forEach(message -> shared.forEach(message.properties()::putIfAbsent));
        return messages;
    }
}
