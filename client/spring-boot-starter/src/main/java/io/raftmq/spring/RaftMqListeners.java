package io.raftmq.spring;

import io.raftmq.client.PushConsumer;
import io.raftmq.client.RaftMqClient;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.context.SmartLifecycle;

/**
 * Runs the {@link RaftMqListener} methods. They start after the web server and stop before it, and before any bean is
 * destroyed. Inject this bean to stop and start them yourself.
 */
public final class RaftMqListeners implements SmartInitializingSingleton, SmartLifecycle {
    private final RaftMqClient client;
    private final boolean autoStartup;
    private final Supplier<List<MethodListener>> finder;
    private final Map<MethodListener, PushConsumer> consumers = new ConcurrentHashMap<>();
    private List<MethodListener> listeners = List.of();
    private volatile boolean running;

    RaftMqListeners(RaftMqClient client, boolean autoStartup, Supplier<List<MethodListener>> finder) {
        this.client = client;
        this.autoStartup = autoStartup;
        this.finder = finder;
    }

    @Override
    public synchronized void afterSingletonsInstantiated() {
        listeners = finder.get();
    }

    /** Starts all listeners, or none if one fails. */
    @Override
    public synchronized void start() {
        if (running) {
            return;
        }
        try {
            listeners.forEach(listener -> consumers.put(listener, listener.start(client)));
        } catch (RuntimeException e) {
            stop();
            throw e;
        }
        running = true;
    }

    /** Stops receiving, returns the messages that no listener has started, and waits for the running calls. */
    @Override
    public void stop() {
        closeAll().join();
    }

    @Override
    public void stop(Runnable callback) {
        var unused = closeAll().whenComplete((done, failure) -> callback.run());
    }

    /** Closes the consumers in parallel, so that none keeps receiving while another waits for its calls. */
    private synchronized CompletableFuture<Void> closeAll() {
        running = false;
        CompletableFuture<?>[] closing = consumers.values().stream()
                .map(consumer -> CompletableFuture.runAsync(consumer::close, RaftMqListeners::inNewThread))
                .toArray(CompletableFuture<?>[]::new);
        consumers.clear();
        return CompletableFuture.allOf(closing);
    }

    /** The groups whose listeners stand by for a higher revision. */
    List<String> supersededGroups() {
        return consumers.entrySet().stream()
                .filter(each -> each.getValue().isSuperseded())
                .map(each -> each.getKey().group())
                .distinct()
                .sorted()
                .toList();
    }

    private static void inNewThread(Runnable task) {
        new Thread(task, "raftmq-listener-shutdown").start();
    }

    @Override
    public boolean isRunning() {
        return running;
    }

    @Override
    public boolean isAutoStartup() {
        return autoStartup;
    }

    @Override
    public int getPhase() {
        return DEFAULT_PHASE - 100;
    }
}
