package io.raftmq.rocketmq.combination;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;

/** A message, and all that its producer and its group's listeners saw of it. */
final class TrackedMessage {
    static final String FIRST_TAG = "a";
    static final String ADDED_TAG = "b";
    static final String UNWANTED_TAG = "x";
    static final Duration TIME_TO_LIVE = Duration.ofSeconds(2);
    static final int URGENT_PRIORITY = 7;

    enum Kind {
        PLAIN,
        FIFO,
        TIMER,
        EXPIRING,
        COMMITTED,
        ROLLED_BACK,
        URGENT,
        /** A timer whose key is used again at once, by one of the next two kinds. */
        SUPERSEDED,
        REPLACEMENT,
        CANCELLATION
    }

    /** What listeners do with it. */
    enum Handling {
        SUCCEEDS,
        FAILS_ONCE,
        FAILS_ALWAYS
    }

    /** @param sequence orders the deliveries of a group, also within a millisecond */
    record Delivery(long time, long sequence, ConsumerKind consumer, boolean processed) {
        @Override
        public String toString() {
            return time + " " + consumer + (processed ? "" : " failed");
        }
    }

    final String topic;
    final int number;
    final Protocol protocol;
    final Kind kind;
    final String tag;
    final Handling handling;
    final long sentAt;
    final List<Delivery> deliveries = new CopyOnWriteArrayList<>();
    volatile long returnedAt = Timeline.NEVER;
    volatile Exception failure;

    // These are set before the send.
    volatile boolean gray;
    volatile boolean lite;
    /** The other message with this timer key. */
    volatile TrackedMessage partner;

    TrackedMessage(String topic, int number, Protocol protocol, Kind kind, String tag, Handling handling, long sentAt) {
        this.topic = topic;
        this.number = number;
        this.protocol = protocol;
        this.kind = kind;
        this.tag = tag;
        this.handling = handling;
        this.sentAt = sentAt;
    }

    String body() {
        return topic + "-" + number + "-" + kind;
    }

    /** The answer to a transaction check. */
    static boolean commits(String body) {
        return body.endsWith(Kind.COMMITTED.name());
    }

    boolean isTransaction() {
        return kind == Kind.COMMITTED || kind == Kind.ROLLED_BACK;
    }

    /** Whether the producer leaves the decision to a transaction check. */
    boolean awaitsCheck() {
        return number % 3 == 0;
    }

    String messageGroup() {
        return "key-" + number % 3;
    }

    long dueAt() {
        return sentAt + (isTimer() ? 1_000 + number % 5 * 1_300 : 0);
    }

    boolean isTimer() {
        return kind == Kind.TIMER || kind == Kind.SUPERSEDED || kind == Kind.REPLACEMENT;
    }

    String timerKey() {
        return "timer-" + (kind == Kind.SUPERSEDED ? number : partner.number);
    }

    Map<String, String> properties() {
        Map<String, String> properties = new TreeMap<>(gray ? Canary.MARK : Map.of());
        switch (kind) {
            case SUPERSEDED, REPLACEMENT -> properties.put("raftmq.timer-key", timerKey());
            case CANCELLATION -> properties.put("raftmq.cancel-timer", timerKey());
            default -> {}
        }
        return properties;
    }

    boolean isAcknowledged() {
        return returnedAt != Timeline.NEVER && failure == null;
    }

    /** The listener: returns whether this attempt succeeds. */
    boolean deliver(long time, long sequence, ConsumerKind consumer) {
        boolean processed = handling == Handling.SUCCEEDS || (handling == Handling.FAILS_ONCE && !deliveries.isEmpty());
        deliveries.add(new Delivery(time, sequence, consumer, processed));
        return processed;
    }

    List<Delivery> successes() {
        return deliveries.stream().filter(Delivery::processed).toList();
    }

    boolean isProcessed() {
        return !successes().isEmpty();
    }

    @Override
    public String toString() {
        return "%s (tag %s, %s, sent by %s from %d to %d%s, delivered %s)"
                .formatted(
                        body(),
                        tag + (gray ? ", gray" : ""),
                        handling,
                        protocol,
                        sentAt,
                        returnedAt,
                        failure == null ? "" : " with " + failure,
                        deliveries);
    }
}
