package io.raftmq.store.raft;

import com.alipay.sofa.jraft.rpc.RpcUtils;
import com.alipay.sofa.jraft.util.NamedThreadFactory;
import com.alipay.sofa.jraft.util.ThreadPoolsFactory;
import com.alipay.sofa.jraft.util.Utils;
import com.alipay.sofa.jraft.util.concurrent.DefaultFixedThreadsExecutorGroup;
import com.alipay.sofa.jraft.util.concurrent.MpscSingleThreadExecutor;
import com.alipay.sofa.jraft.util.concurrent.SingleThreadExecutor;
import java.lang.reflect.Field;
import java.util.List;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The static thread pools that all stores of a class loader share, and whose threads outlive a store's close. */
public final class SharedThreads {
    private SharedThreads() {}

    /** Ends their idle threads; the pools start new ones on demand. Call it only while no store is open. */
    public static synchronized void endIdle() throws ReflectiveOperationException, InterruptedException {
        String factory = ThreadPoolsFactory.class.getName();
        for (Object pool : List.of(
                JraftPools.closures(),
                read(RpcUtils.class, "RPC_CLOSURE_EXECUTOR", null),
                read(Utils.class, "CLOSURE_EXECUTOR", null),
                read(Class.forName(factory + "$GlobalThreadPoolHolder"), "INSTANCE", null),
                read(Class.forName(factory + "$InternalClosureExecutorHolder"), "INSTANCE", null))) {
            endIdle((ThreadPoolExecutor) pool);
        }
        replaceSenders();
    }

    private static void endIdle(ThreadPoolExecutor pool) throws InterruptedException {
        long keepAlive = pool.getKeepAliveTime(TimeUnit.NANOSECONDS);
        boolean coreTimesOut = pool.allowsCoreThreadTimeOut();
        pool.setKeepAliveTime(1, TimeUnit.NANOSECONDS);
        pool.allowCoreThreadTimeOut(true);
        try {
            long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(1);
            while (pool.getPoolSize() > 0 && System.nanoTime() - deadline < 0) {
                Thread.sleep(1);
            }
        } finally {
            pool.allowCoreThreadTimeOut(coreTimesOut);
            pool.setKeepAliveTime(keepAlive, TimeUnit.NANOSECONDS);
        }
    }

    /** The executors that send to followers cannot be restarted, so each is replaced by one that has no thread yet. */
    private static void replaceSenders() throws ReflectiveOperationException {
        SingleThreadExecutor[] senders = (SingleThreadExecutor[])
                read(DefaultFixedThreadsExecutorGroup.class, "children", Utils.getDefaultAppendEntriesExecutor());
        ThreadFactory threads = new NamedThreadFactory("Append-Entries-Thread-Send", true);
        for (int i = 0; i < senders.length; i++) {
            SingleThreadExecutor old = senders[i];
            senders[i] = new MpscSingleThreadExecutor(Utils.MAX_APPEND_ENTRIES_TASKS_PER_THREAD, threads);
            old.shutdownGracefully(1, TimeUnit.SECONDS);
        }
    }

    private static Object read(Class<?> owner, String name, @Nullable Object instance)
            throws ReflectiveOperationException {
        Field field = owner.getDeclaredField(name);
        field.setAccessible(true);
        return field.get(instance);
    }
}
