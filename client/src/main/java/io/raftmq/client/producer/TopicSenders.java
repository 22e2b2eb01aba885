package io.raftmq.client.producer;

import io.raftmq.client.Message;
import io.raftmq.client.ProducerOptions;
import io.raftmq.client.routing.Routes;
import io.raftmq.client.routing.TopicRoute;
import io.raftmq.client.wire.MessageRecord;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/** The senders of one topic's partitions, made as they are needed. Thread-safe. */
final class TopicSenders {
    /**
     * What messages are spread over.
     *
     * @param uid of the topic; one that is made anew under the same name has another
     * @param ordered message groups are spread over so many
     */
    private record Spread(long uid, int partitions, int ordered) {}

    private final String topic;
    private final Routes routes;
    private final PartitionChoice choice;
    private final @Nullable TimeSlices slices;
    private final BiFunction<Integer, PartitionSender.Relocation, PartitionSender> maker;
    private final ConcurrentHashMap<Integer, PartitionSender> senders = new ConcurrentHashMap<>();
    private volatile Spread spread = new Spread(-1, 0, 0);

    TopicSenders(
            String topic,
            Routes routes,
            ProducerOptions options,
            BiFunction<Integer, PartitionSender.Relocation, PartitionSender> maker) {
        this.topic = topic;
        this.routes = routes;
        this.maker = maker;
        this.choice = new PartitionChoice(
                options.partitionSelector(),
                this::hasLeader,
                ThreadLocalRandom.current().nextInt(1 << 16));
        Duration slice = options.partitionTimeSlice();
        this.slices = slice.isZero() ? null : new TimeSlices(topic, slice, this::isAvailable);
    }

    /** How many there are, or 0 if the topic has no route yet. The number only grows, unless the topic is made anew. */
    int partitions() {
        return spread(routes.cached(topic)).partitions();
    }

    private Spread spread(@Nullable TopicRoute route) {
        Spread known = spread;
        if (route == null || (route.uid() == known.uid() && route.partitions().size() <= known.partitions())) {
            return known;
        }
        Spread heard = new Spread(route.uid(), route.partitions().size(), route.firstPartitions());
        spread = heard;
        return heard;
    }

    /** Asked for each message, so without a look at the clock: a route's age is seen when a batch leaves, or a message is refused. */
    boolean takes(int messageBytes) {
        TopicRoute route = routes.peek(topic);
        return route == null || messageBytes <= route.maxMessageBytes();
    }

    /** Whether a partition is named, and the topic is not known to have it. */
    boolean lacks(int partition) {
        return partition >= 0 && partition >= spread(routes.peek(topic)).partitions();
    }

    /** The largest message the topic takes, as far as is known. */
    int maxMessageBytes() {
        TopicRoute route = routes.cached(topic);
        return route == null ? Integer.MAX_VALUE : route.maxMessageBytes();
    }

    private boolean hasLeader(int partition) {
        TopicRoute route = routes.cached(topic);
        return route != null && route.leader(partition) != TopicRoute.NO_LEADER;
    }

    private boolean isAvailable(int partition) {
        PartitionSender sender = senders.get(partition);
        return hasLeader(partition) && (sender == null || !sender.isStalled());
    }

    /** Chooses a partition and gives the message to its sender. */
    void append(Message message, MessageRecord encoded, int size, PendingSend send) {
        Spread over = spread(routes.peek(topic));
        if (choice.isBound(message)) {
            sender(choice.choose(message, over.partitions(), over.ordered())).append(encoded, size, send, true);
        } else if (slices != null) {
            sender(slices.partitionAt(System.currentTimeMillis(), over.partitions()))
                    .append(encoded, size, send, false);
        } else {
            appendInTurn(encoded, size, send, over.partitions());
        }
    }

    /**
     * The turn is looked at, and passed on, under the sender's lock. Threads queue there just while a batch is finished, and their messages
     * would stay behind it, for a request of their own.
     */
    private void appendInTurn(MessageRecord encoded, int size, PendingSend send, int partitions) {
        while (true) {
            int partition = choice.inTurn(partitions);
            PartitionSender sender = sender(partition);
            synchronized (sender) {
                boolean staysWhileBusy = sender.sendsHalfMessages();
                if ((choice.isShareUsedUp() && !sender.gathersUnbound())
                        || (staysWhileBusy && choice.hasTurnBegun() && (sender.isIdle() || sender.isStalled()))) {
                    choice.passOn(partition, partitions);
                } else if (choice.inTurn(partitions) == partition) {
                    boolean left = sender.append(encoded, size, send, false);
                    choice.went(partition, left && !staysWhileBusy, partitions);
                    return;
                }
            }
        }
    }

    private PartitionSender sender(int partition) {
        PartitionSender sender = senders.get(partition);
        return sender != null
                ? sender
                : senders.computeIfAbsent(partition, number -> maker.apply(number, this::otherThan));
    }

    private @Nullable PartitionSender otherThan(PartitionSender one) {
        int count = partitions();
        int from = ThreadLocalRandom.current().nextInt(Math.max(1, count));
        for (int i = 0; i < count; i++) {
            int partition = (from + i) % count;
            if (hasLeader(partition) && sender(partition) != one) {
                return sender(partition);
            }
        }
        return null;
    }

    List<PartitionSender> all() {
        return List.copyOf(senders.values());
    }
}
