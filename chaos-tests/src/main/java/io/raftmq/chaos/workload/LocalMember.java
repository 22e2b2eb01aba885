package io.raftmq.chaos.workload;

import io.raftmq.chaos.history.Stamp;
import io.raftmq.client.ClientOptions;
import io.raftmq.client.ConsumeResult;
import io.raftmq.client.MessageView;
import io.raftmq.client.PushConsumer;
import io.raftmq.client.PushConsumerOptions;
import io.raftmq.client.PushMode;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.RaftMqException;
import io.raftmq.client.SimpleConsumer;
import io.raftmq.client.SimpleConsumerOptions;
import io.raftmq.client.StreamConsumer;
import io.raftmq.client.StreamConsumerOptions;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/** A consumer with a client of its own, in this process. It starts from the latest message and is slow enough to prefetch. */
final class LocalMember {
    private static final Duration LEASE = Duration.ofSeconds(5);
    private static final Duration WAIT = Duration.ofMillis(500);
    private static final long WORK_NANOS = 10_000_000;
    private static final int POISON_EVERY = 17;

    private final MemberSpec spec;
    private final Consumer<Stamp> called;
    private final RaftMqClient client;
    private final CompletableFuture<Boolean> started = new CompletableFuture<>();
    private final CompletableFuture<Boolean> stop = new CompletableFuture<>();
    private final CompletableFuture<Boolean> closed = new CompletableFuture<>();
    /** The threads that run application code. Guarded by itself. */
    private final Set<Thread> working = new HashSet<>();

    /** @param called told of each message before the application acts on it */
    LocalMember(MemberSpec spec, Consumer<Stamp> called) {
        this.spec = spec;
        this.called = called;
        client = RaftMqClient.connect(ClientOptions.builder(spec.bootstrap())
                .clientId(spec.name())
                .waitForTopics(true)
                .build());
    }

    /** Returns whether {@code start()}, or the first poll or receive, succeeded. If not, the member has closed itself. */
    boolean start() {
        Thread thread = new Thread(this::run, spec.name());
        thread.setDaemon(true);
        thread.start();
        return started.join();
    }

    /** Interrupts the polling thread, which then closes the consumer, or the running listeners. */
    void interrupt() {
        synchronized (working) {
            working.forEach(Thread::interrupt);
        }
    }

    /** Returns when the consumer and its client are closed; throws what ended the member unexpectedly. */
    void close() {
        abandon();
        closed.join();
    }

    /** Has it close without waiting for that. */
    void abandon() {
        stop.complete(true);
    }

    private void run() {
        try (client) {
            if (!spec.polls()) {
                push();
            } else if (spec.mode() == PushMode.SHARED) {
                receive();
            } else {
                stream();
            }
        } catch (RuntimeException e) {
            if (started.isDone() || !(e instanceof RaftMqException)) {
                started.completeExceptionally(e);
                closed.completeExceptionally(e);
            }
        } finally {
            started.complete(false);
            closed.complete(true);
        }
    }

    private void push() {
        PushConsumerOptions.Builder options = PushConsumerOptions.builder(spec.group())
                .threads(2)
                .lease(LEASE)
                .retryDelays(List.of(WAIT));
        spec.topics().forEach(options::subscribe);
        if (spec.mode() == PushMode.BROADCAST) {
            options.broadcast(stableName());
        } else {
            options.mode(spec.mode());
        }
        try (PushConsumer consumer = client.pushConsumer(options.build(), this::listen)) {
            consumer.start();
            started.complete(true);
            stop.join();
        }
    }

    private ConsumeResult listen(MessageView message) {
        setWorking(true);
        try {
            return process(message) ? ConsumeResult.SUCCESS : ConsumeResult.DEAD_LETTER;
        } finally {
            setWorking(false);
        }
    }

    private void receive() {
        SimpleConsumerOptions.Builder options = SimpleConsumerOptions.builder(spec.group());
        spec.topics().forEach(options::subscribe);
        try (SimpleConsumer consumer = client.simpleConsumer(options.build())) {
            poll(wait -> {
                List<MessageView> messages = consumer.receive(4, LEASE, wait);
                // What a receive has returned is the application's to settle, whether it is interrupted or not.
                messages.forEach(message -> settle(consumer, message));
            });
        }
    }

    private void settle(SimpleConsumer consumer, MessageView message) {
        process(message);
        try {
            consumer.ackAsync(message).join();
        } catch (CompletionException redeliveredLater) {
            Failures.breathe();
        }
    }

    private void stream() {
        StreamConsumerOptions.Builder options =
                StreamConsumerOptions.builder(spec.group()).maxPollMessages(8);
        spec.topics().forEach(options::subscribe);
        if (spec.mode() == PushMode.BROADCAST) {
            options.broadcast(stableName());
        } else {
            options.mode(Objects.requireNonNull(spec.mode().streamed()));
        }
        try (StreamConsumer consumer = client.streamConsumer(options.build())) {
            poll(wait -> consumer.poll(wait).forEach(this::process));
        }
    }

    /** Like an application, it leaves the thread's interrupt status set when it goes on to close the consumer. */
    private void poll(Consumer<Duration> once) {
        once.accept(Duration.ZERO);
        setWorking(true);
        started.complete(true);
        while (!stop.isDone() && !Thread.currentThread().isInterrupted()) {
            try {
                once.accept(WAIT);
            } catch (RaftMqException interruptedOrUnanswered) {
                Failures.breathe();
            }
        }
        setWorking(false);
    }

    /** Returns false for a poison message. */
    private boolean process(MessageView message) {
        Stamp stamp = TailReader.stampOf(message);
        called.accept(stamp);
        LockSupport.parkNanos(WORK_NANOS);
        return stamp.sequence() % POISON_EVERY != 0;
    }

    private void setWorking(boolean now) {
        synchronized (working) {
            if (now) {
                working.add(Thread.currentThread());
            } else {
                working.remove(Thread.currentThread());
            }
        }
    }

    private String stableName() {
        return "slot-" + spec.slot();
    }
}
