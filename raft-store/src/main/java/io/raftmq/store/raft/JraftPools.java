package io.raftmq.store.raft;

import com.alipay.sofa.jraft.NodeManager;
import com.alipay.sofa.jraft.util.ThreadPoolsFactory;
import io.raftmq.store.GroupId;
import io.raftmq.store.PeerAddress;
import io.raftmq.store.transport.JraftPatches;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Where JRaft runs closures. What a step on a group's loop asks for runs on that loop, right after it. For all else there is one
 * pool for all groups of the process: JRaft's registry is static, and its
 * own default pool refuses work under many groups, which leaves a leader that can commit nothing. The queue is unbounded
 * because a refused closure is never run again; what can be waiting in it is bounded by what each group may have open.
 */
final class JraftPools {
    private static final int THREADS = Math.max(4, 2 * Runtime.getRuntime().availableProcessors());
    private static final ThreadLocal<@Nullable List<Runnable>> COLLECTED = new ThreadLocal<>();
    private static final ThreadPoolExecutor CLOSURES = pool();
    /** The stores of this process that have, or had, a replica of each group and have not erased it. */
    private static final Map<GroupId, List<PeerAddress>> REGISTERED = new HashMap<>();
    /** JRaft's static maps by group name, from which it never removes anything. */
    private static final List<Map<?, ?>> REGISTRIES = List.of(
            map(ThreadPoolsFactory.class, "GROUP_THREAD_POOLS", null),
            map(NodeManager.class, "groupMap", NodeManager.getInstance()));

    private JraftPools() {}

    /** Has the group's closures run here, until every store that registered it has called {@link #forget}. */
    static synchronized void register(GroupId group, PeerAddress store) {
        List<PeerAddress> stores = REGISTERED.computeIfAbsent(group, first -> {
            ThreadPoolsFactory.registerThreadPool(group.toString(), CLOSURES);
            return new ArrayList<>(1);
        });
        if (!stores.contains(store)) {
            stores.add(store);
        }
    }

    /** The store has stopped and erased its replica. A closure that still comes runs on JRaft's default pool. */
    static synchronized void forget(GroupId group, PeerAddress store) {
        List<PeerAddress> stores = REGISTERED.get(group);
        if (stores != null && stores.remove(store) && stores.isEmpty()) {
            REGISTERED.remove(group);
            REGISTRIES.forEach(registry -> registry.remove(group.toString()));
        }
    }

    /** Whether this class or JRaft keeps anything under the group's name. */
    static synchronized boolean knows(GroupId group) {
        return REGISTERED.containsKey(group)
                || REGISTRIES.stream().anyMatch(registry -> registry.containsKey(group.toString()));
    }

    private static Map<?, ?> map(Class<?> owner, String name, @Nullable Object instance) {
        try {
            return (Map<?, ?>) JraftPatches.field(owner, name).get(instance);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        }
    }

    /**
     * Runs {@code action}, and then the closures that it has asked for, in order, on {@code blocking}. A node's shutdown asks for one that
     * waits for the node's end, and that end may need another closure, as during a trim. A few such nodes would block this pool for good.
     */
    static void withClosuresOn(Executor blocking, Runnable action) {
        List<Runnable> collected = new ArrayList<>();
        COLLECTED.set(collected);
        try {
            action.run();
        } finally {
            COLLECTED.remove();
            try {
                blocking.execute(() -> collected.forEach(JraftPools::runAlone));
            } catch (RejectedExecutionException closed) {
                collected.forEach(JraftPools::runAlone);
            }
        }
    }

    private static void runAlone(Runnable closure) {
        try {
            closure.run();
        } catch (RuntimeException e) {
            LoggerFactory.getLogger(JraftPools.class).error("a closure of a stopping replica failed", e);
        }
    }

    static ExecutorService closures() {
        return CLOSURES;
    }

    private static ThreadPoolExecutor pool() {
        AtomicInteger number = new AtomicInteger();
        ThreadPoolExecutor pool =
                new ThreadPoolExecutor(THREADS, THREADS, 60, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), task -> {
                    Thread thread = new Thread(task, "raft-closure-" + number.incrementAndGet());
                    thread.setDaemon(true);
                    return thread;
                }) {
                    @Override
                    public void execute(Runnable task) {
                        List<Runnable> collected = COLLECTED.get();
                        if (collected != null) {
                            collected.add(task);
                        } else if (!StepExecutor.runsNext(task)) {
                            super.execute(task);
                        }
                    }
                };
        pool.allowCoreThreadTimeOut(true);
        return pool;
    }
}
