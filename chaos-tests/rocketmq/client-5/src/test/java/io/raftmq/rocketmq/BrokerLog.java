package io.raftmq.rocketmq;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * The file nodes.log of a cluster in this JVM. All clusters share one logger, so an event is assigned by the group of its thread,
 * and begins with that node's name. Events of the static thread pools go to every open log, and those of commands to none.
 */
final class BrokerLog {
    private static final List<BrokerLog> OPEN = new CopyOnWriteArrayList<>();
    private static final Pattern STATIC_POOLS = Pattern.compile(
            "raft-(closure|overflow|callbacks|ring)|Append-Entries|JRaft|ForkJoin|CompletableFuture|globalEvent");

    /** Logback writes each event with one call. */
    static final OutputStream OUTPUT = new OutputStream() {
        @Override
        public void write(int b) {
            write(new byte[] {(byte) b}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) {
            route(new String(bytes, offset, length, UTF_8));
        }
    };

    private final Path file;
    private final Consumer<Throwable> failedAssertions;

    /** @param failedAssertions told of those that are logged, since event loops and thread pools survive them */
    BrokerLog(Path directory, Consumer<Throwable> failedAssertions) {
        this.file = directory.resolve("nodes.log");
        this.failedAssertions = failedAssertions;
    }

    void open() {
        try {
            Files.createDirectories(file.getParent());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        OPEN.add(this);
    }

    void close() {
        OPEN.remove(this);
    }

    /** A group for the threads of a node. */
    ThreadGroup newThreadGroup(int node) {
        return new NodeThreads(this, "n" + node);
    }

    private static void route(String event) {
        Thread thread = Thread.currentThread();
        if (STATIC_POOLS.matcher(thread.getName()).lookingAt()) {
            OPEN.forEach(log -> log.append("-- " + event));
        } else if (thread.getThreadGroup() instanceof NodeThreads node && OPEN.contains(node.log)) {
            node.log.append(node.getName() + " " + event);
        }
    }

    private void append(String event) {
        if (event.contains(AssertionError.class.getName())) {
            failedAssertions.accept(new AssertionError(event));
        }
        try (OutputStream out = new FileOutputStream(file.toFile(), true)) {
            out.write(event.getBytes(UTF_8));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static final class NodeThreads extends ThreadGroup {
        private final BrokerLog log;

        NodeThreads(BrokerLog log, String name) {
            super(name);
            this.log = log;
        }

        @Override
        public void uncaughtException(Thread thread, Throwable thrown) {
            StringWriter trace = new StringWriter();
            thrown.printStackTrace(new PrintWriter(trace));
            route("Exception in thread \"" + thread.getName() + "\" " + trace);
        }
    }
}
