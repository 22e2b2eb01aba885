package io.raftmq.client.cli;

import io.raftmq.client.MessageView;
import io.raftmq.client.SimpleConsumer;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Consumes as a member of a shared group: a message is acknowledged once it has been printed. */
final class SharedConsumeRun {
    private static final int BATCH = 256;
    private static final Duration LEASE = Duration.ofMinutes(1);
    private static final Duration WAIT = Duration.ofMillis(500);

    private final SimpleConsumer consumer;
    private final ConsumeOutput out;
    private volatile boolean stopped;

    SharedConsumeRun(SimpleConsumer consumer, ConsumeOutput out) {
        this.consumer = consumer;
        this.out = out;
    }

    /** Ends the run soon; any thread may call it. */
    void stop() {
        stopped = true;
    }

    /** Never leases more messages than it will print. */
    void run(long count, @Nullable Duration idleExit) throws IOException {
        long left = count;
        Duration idle = Duration.ZERO;
        while (!stopped && left > 0) {
            List<MessageView> messages = consumer.receive((int) Math.min(left, BATCH), LEASE, WAIT);
            if (messages.isEmpty()) {
                idle = idle.plus(WAIT);
                if (idleExit != null && idle.compareTo(idleExit) >= 0) {
                    return;
                }
                continue;
            }
            for (MessageView message : messages) {
                out.write(message);
            }
            out.flush();
            consumer.ack(messages);
            left -= messages.size();
            idle = Duration.ZERO;
        }
    }
}
