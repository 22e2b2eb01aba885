package io.raftmq.broker.tool.migrate;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftmq.broker.config.DelayTable;
import io.raftmq.broker.gateway.remoting.codec.MessageFields;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** Counts the messages that the source holds outside their topics, where the mirror cannot see them yet. */
final class Waiting {
    private static final String SCHEDULE_TOPIC = "SCHEDULE_TOPIC_XXXX";
    private static final String HALF_TOPIC = "RMQ_SYS_TRANS_HALF_TOPIC";
    private static final String DECISION_TOPIC = "RMQ_SYS_TRANS_OP_HALF_TOPIC";
    private static final String ROCKSDB_HALF_TOPIC = "RMQ_SYS_ROCKSDB_TRANS_HALF_TOPIC";
    private static final String TRANSACTION_GROUP = "CID_RMQ_SYS_TRANS";
    /** Further timers are counted even if they were recalled. */
    private static final int MAX_TRACKED_TIMERS = 200_000;

    private final Source source;
    private final @Nullable Set<String> topics;
    private final List<String> problems = new ArrayList<>();
    private final @Nullable Long transactions;
    private final @Nullable Long delayed;

    /** @param topics those whose messages count; null for all */
    Waiting(Source source, SourceOffsets offsets, @Nullable Set<String> topics) {
        this.source = source;
        this.topics = topics;
        // In this order, because a transaction may commit a delayed message.
        transactions = count("open transactions", broker -> transactions(broker, offsets));
        delayed = count("delayed messages and retries", broker -> timers(broker) + levels(broker));
    }

    /** Null if unknown. */
    @Nullable
    Long openTransactions() {
        return transactions;
    }

    /** Null if unknown. */
    @Nullable
    Long delayed() {
        return delayed;
    }

    /** Empty if both counts are known to be 0. */
    List<String> problems() {
        return problems;
    }

    @Override
    public String toString() {
        return "Delayed messages and retries that are not due yet at the source: "
                + Objects.toString(delayed, "unknown") + "\nOpen transactions at the source: "
                + Objects.toString(transactions, "unknown");
    }

    private @Nullable Long count(String what, ToLongFunction<String> ofBroker) {
        try {
            long count = source.brokers().stream().mapToLong(ofBroker).sum();
            if (count > 0) {
                problems.add(what + " still wait at the source: " + count);
            }
            return count;
        } catch (IllegalStateException | MigrationException | NumberFormatException e) {
            problems.add("the number of " + what + " is unknown: " + e.getMessage());
            return null;
        }
    }

    private boolean isSelected(SourceMessage message) {
        return topics == null || topics.contains(message.properties().getOrDefault(TimerLog.REAL_TOPIC, ""));
    }

    private long count(String topic, SourceQueue queue, long from, Predicate<SourceMessage> wanted) {
        long[] count = new long[1];
        SourceReader.scan(source, topic, queue, from, message -> count[0] += wanted.test(message) ? 1 : 0);
        return count[0];
    }

    private long levels(String broker) {
        String configured = source.settings(broker).get("messageDelayLevel");
        if (configured == null) {
            throw new IllegalStateException("broker " + broker + " does not show its messageDelayLevel");
        }
        JsonNode delivered = source.delayOffsets(broker);
        // A level that was removed from the setting may still hold messages.
        int levels = Math.max(DelayTable.STANDARD.delaysMs().size(), configured.split(" ", -1).length);
        for (Map.Entry<String, JsonNode> level : delivered.properties()) {
            levels = Math.max(levels, Integer.parseInt(level.getKey()));
        }
        long count = 0;
        for (int level = 1; level <= levels; level++) {
            SourceQueue queue = new SourceQueue(broker, level - 1);
            long from = delivered.path(Integer.toString(level)).asLong();
            long end = source.end(SCHEDULE_TOPIC, queue);
            if (from < end) {
                count += topics == null
                        ? Math.max(0, end - Math.max(from, source.start(SCHEDULE_TOPIC, queue)))
                        : count(SCHEDULE_TOPIC, queue, from, this::isSelected);
            }
        }
        return count;
    }

    /** The broker's own figure includes POP's records, lacks the newest timers, and subtracts a repeated recall twice. */
    private long timers(String broker) {
        Map<String, Long> pending = new HashMap<>();
        TimerLog.scan(source, broker, timer -> {
            if (!timer.pending() || timer.topic().startsWith(PopState.REVIVE_PREFIX) || !isSelected(timer.message())) {
                return;
            }
            Map<String, String> properties = timer.properties();
            String slot = properties.get(TimerLog.DUE) + " " + timer.topic() + " ";
            String recalled = properties.get("TIMER_DEL_UNIQKEY");
            String key = slot + properties.get(MessageFields.UNIQ_KEY);
            if (recalled != null) {
                pending.remove(slot + recalled.substring(recalled.indexOf('+') + 1));
            } else if (!properties.containsKey("TIMER_ROLL_TIMES") || !pending.containsKey(key)) {
                pending.merge(pending.size() < MAX_TRACKED_TIMERS ? key : "", 1L, Long::sum);
            }
        });
        return pending.values().stream().mapToLong(Long::longValue).sum();
    }

    /** The broker's checker passes an open half message only after it has appended it again. */
    private long transactions(String broker, SourceOffsets offsets) {
        SourceQueue queue = new SourceQueue(broker, 0);
        if (source.end(ROCKSDB_HALF_TOPIC, queue) > source.start(ROCKSDB_HALF_TOPIC, queue)) {
            throw new IllegalStateException("broker " + broker + " keeps its transactions in RocksDB");
        }
        Set<String> decided = new HashSet<>();
        SourceReader.scan(
                source,
                DECISION_TOPIC,
                queue,
                offsets.of(TRANSACTION_GROUP, DECISION_TOPIC, queue),
                message -> decided.addAll(
                        List.of(new String(message.copy(queue).body(), StandardCharsets.UTF_8).split(",", -1))));
        return count(
                HALF_TOPIC,
                queue,
                offsets.of(TRANSACTION_GROUP, HALF_TOPIC, queue),
                half -> !decided.contains(Long.toString(half.offset())) && isSelected(half));
    }
}
