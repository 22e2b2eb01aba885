package io.raftmq.rocketmq.combination;

import io.raftmq.rocketmq.Loops;
import io.raftmq.rocketmq.combination.TrackedMessage.Handling;
import io.raftmq.rocketmq.combination.TrackedMessage.Kind;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Draws and sends one workload's messages, and remembers them. */
final class Traffic {
    private static final int PAUSE_MS = 1_000;
    private static final int BATCH = 16;

    private final WorkloadPlan plan;
    private final Timeline timeline;
    private final Map<Protocol, Sender> senders;
    private final Random random;
    private final List<Kind> kinds = new ArrayList<>(List.of(Kind.PLAIN));
    private final List<String> tags = new ArrayList<>(List.of(TrackedMessage.FIRST_TAG));
    private final Map<String, TrackedMessage> byBody = new LinkedHashMap<>();
    private final Loops loop = new Loops();
    private long deliveries;
    private volatile boolean marksGray;

    Traffic(WorkloadPlan plan, Cluster cluster, Map<Protocol, Sender> senders) {
        this.plan = plan;
        this.senders = senders;
        timeline = cluster.timeline;
        random = cluster.plan.random("traffic of " + plan.name());
        for (Feature feature : plan.features()) {
            switch (feature) {
                case FIFO, LITE -> kinds.addAll(List.of(Kind.FIFO, Kind.FIFO, Kind.FIFO));
                case TIMER -> kinds.add(Kind.TIMER);
                case PRIORITY -> kinds.add(Kind.URGENT);
                case TIMER_KEY -> kinds.add(Kind.SUPERSEDED);
                case TTL -> kinds.add(Kind.EXPIRING);
                case TRANSACTION -> kinds.addAll(List.of(Kind.COMMITTED, Kind.ROLLED_BACK));
                case FILTER -> tags.addAll(List.of(TrackedMessage.FIRST_TAG, TrackedMessage.UNWANTED_TAG));
                default -> {}
            }
        }
    }

    /** Only this loop sends FIFO messages, so their numbers are their order. */
    void start() {
        loop.add(PAUSE_MS, count -> sendNext(Plan.pick(kinds, random)));
    }

    private void sendNext(Kind kind) throws InterruptedException {
        TrackedMessage message = draw(kind == Kind.URGENT ? Protocol.CLASSIC : plan.producer(), kind, drawHandling());
        send(message);
        if (kind == Kind.SUPERSEDED) {
            Thread.sleep(random.nextInt(PAUSE_MS));
            message.partner = draw(
                    Plan.pick(List.of(Protocol.values()), random),
                    random.nextBoolean() ? Kind.REPLACEMENT : Kind.CANCELLATION,
                    drawHandling());
            message.partner.partner = message;
            send(message.partner);
        }
    }

    /** From now on, some messages are for the canary. */
    void markGray() {
        marksGray = true;
    }

    void stop() throws Exception {
        loop.close();
    }

    synchronized void addTag() {
        tags.addAll(List.of(TrackedMessage.ADDED_TAG, TrackedMessage.ADDED_TAG));
    }

    TrackedMessage sendPlain(Protocol protocol) {
        TrackedMessage message = draw(protocol, Kind.PLAIN, Handling.SUCCEEDS);
        send(message);
        return message;
    }

    /** Mixes tags and outcomes within a stored batch. */
    void sendBatch() {
        List<TrackedMessage> batch = Stream.generate(() -> draw(
                        Protocol.NATIVE, Kind.PLAIN, random.nextInt(3) == 0 ? Handling.FAILS_ONCE : drawHandling()))
                .limit(BATCH)
                .toList();
        track(batch, () -> ((NativeSender) senders.get(Protocol.NATIVE)).sendBatch(batch));
    }

    private Handling drawHandling() {
        int draw = random.nextInt(30);
        return draw == 0 ? Handling.FAILS_ALWAYS : draw <= 5 ? Handling.FAILS_ONCE : Handling.SUCCEEDS;
    }

    private synchronized TrackedMessage draw(Protocol protocol, Kind kind, Handling handling) {
        TrackedMessage message = new TrackedMessage(
                plan.name(), byBody.size(), protocol, kind, Plan.pick(tags, random), handling, timeline.now());
        message.lite = plan.has(Feature.LITE);
        message.gray = marksGray && message.tag.equals(TrackedMessage.FIRST_TAG) && message.number % 2 == 0;
        byBody.put(message.body(), message);
        return message;
    }

    private void send(TrackedMessage message) {
        track(List.of(message), () -> senders.get(message.protocol).send(message));
    }

    private void track(List<TrackedMessage> messages, Timeline.Action send) {
        try {
            send.run();
        } catch (Exception e) {
            messages.forEach(message -> message.failure = e);
        }
        messages.forEach(message -> message.returnedAt = timeline.now());
    }

    /** @param allowed the messages that this member may receive */
    synchronized boolean deliver(String body, ConsumerKind consumer, Predicate<TrackedMessage> allowed) {
        TrackedMessage message = byBody.get(body);
        if (message == null) {
            timeline.violation(plan.name() + ": received a message that was not sent to it: " + body);
            return true;
        }
        if (!allowed.test(message)) {
            timeline.violation(message + " went to the wrong member at " + timeline.now());
        }
        return message.deliver(timeline.now(), deliveries++, consumer);
    }

    synchronized List<TrackedMessage> messages() {
        return List.copyOf(byBody.values());
    }
}
