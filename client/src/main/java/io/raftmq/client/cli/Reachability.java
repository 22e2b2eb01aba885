package io.raftmq.client.cli;

import io.raftmq.client.net.ConnectFailures;
import io.raftmq.client.net.Endpoint;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Finds out why no bootstrap address accepts a connection. It only reports: the client keeps retrying. */
final class Reachability implements AutoCloseable {
    private static final int DELAY_MS = 400;
    private static final int CONNECT_MS = 800;
    private static final int LOOKUP_SECONDS = 5;

    private final List<String> addresses;
    private boolean closed;

    Reachability(List<String> addresses) {
        this.addresses = addresses;
    }

    /** Calls back once, from another thread, if the command is still running shortly and no address can be reached. */
    void watch(Consumer<String> unreachable) {
        inBackground(() -> {
            if (staysOpen()) {
                String problem = problem();
                synchronized (this) {
                    if (problem != null && !closed) {
                        unreachable.accept(problem);
                    }
                }
            }
        });
    }

    private boolean staysOpen() {
        try {
            Thread.sleep(DELAY_MS);
        } catch (InterruptedException e) {
            return false;
        }
        synchronized (this) {
            return !closed;
        }
    }

    /** Each address with the reason that it cannot be reached, or null if one can. */
    @Nullable
    String problem() {
        List<CompletableFuture<String>> probes = addresses.stream()
                .map(address -> CompletableFuture.supplyAsync(() -> probe(address), Reachability::inBackground)
                        .completeOnTimeout(ConnectFailures.NO_RESPONSE, LOOKUP_SECONDS, TimeUnit.SECONDS))
                .toList();
        List<String> reasons = new ArrayList<>();
        for (int i = 0; i < probes.size(); i++) {
            String reason = probes.get(i).join();
            if (reason.isEmpty()) {
                return null;
            }
            reasons.add(addresses.get(i) + " (" + reason + ")");
        }
        return "cannot reach the cluster at " + String.join(", ", reasons)
                + "; check that a node is running and that --bootstrap is correct";
    }

    /** Empty if the address accepts a connection. */
    private static String probe(String address) {
        Endpoint endpoint = Endpoint.parse(address);
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(endpoint.host(), endpoint.port()), CONNECT_MS);
            return "";
        } catch (IOException e) {
            return ConnectFailures.reason(e);
        }
    }

    static void inBackground(Runnable task) {
        Thread thread = new Thread(task, "probe");
        thread.setDaemon(true);
        thread.start();
    }

    @Override
    public synchronized void close() {
        closed = true;
    }
}
