package io.raftmq.chaos.workload;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftmq.chaos.cluster.BrokerCommand;
import io.raftmq.chaos.history.Stamp;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** A {@link LocalMember} in a process of its own, so that it can be killed. It reports through its standard output. */
public final class MemberProcess {
    private static final List<String> JVM = List.of(
            "-Xms16m",
            "-Xmx64m",
            "-XX:+UseSerialGC",
            "-XX:TieredStopAtLevel=1",
            "-Dslf4j.provider=org.slf4j.helpers.NOP_FallbackServiceProvider");
    private static final String STARTED = "member started: ";
    private static final String CALLED = "member called: ";

    private final Process process;
    private final CompletableFuture<Boolean> started = new CompletableFuture<>();
    private final CompletableFuture<Boolean> ended = new CompletableFuture<>();

    MemberProcess(MemberSpec spec, Consumer<Stamp> called) {
        try {
            process = new ProcessBuilder(BrokerCommand.java(JVM, MemberProcess.class.getName(), spec.toArguments()))
                    .redirectErrorStream(true)
                    .start();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot start member " + spec.name(), e);
        }
        Thread reader = new Thread(() -> read(spec.name(), called), spec.name());
        reader.setDaemon(true);
        reader.start();
    }

    /** Runs the member until standard input ends, so that it does not outlive its parent. */
    public static void main(String[] args) throws IOException {
        LocalMember member =
                new LocalMember(MemberSpec.fromArguments(args), stamp -> System.out.println(CALLED + stamp));
        System.out.println(STARTED + member.start());
        System.in.transferTo(OutputStream.nullOutputStream());
    }

    /** As {@link LocalMember#start}. */
    boolean awaitStart() {
        return started.join();
    }

    /** SIGKILL; returns when everything that the member reported has been read. */
    void kill() {
        abandon();
        ended.join();
    }

    void abandon() {
        process.toHandle().destroyForcibly(); // Process.destroyForcibly would discard unread output
    }

    private void read(String name, Consumer<Stamp> called) {
        String last = "";
        try (BufferedReader lines = process.inputReader(UTF_8)) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                if (line.startsWith(CALLED)) {
                    called.accept(Stamp.parse(line.substring(CALLED.length())));
                } else if (line.startsWith(STARTED)) {
                    started.complete(Boolean.parseBoolean(line.substring(STARTED.length())));
                }
                last = line;
            }
            ended.complete(true);
        } catch (IOException | RuntimeException e) {
            ended.completeExceptionally(e);
        }
        started.completeExceptionally(
                new IllegalStateException("member " + name + " exited before it started: " + last));
    }
}
