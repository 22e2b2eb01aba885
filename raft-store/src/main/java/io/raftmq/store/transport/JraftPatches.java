package io.raftmq.store.transport;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.ReplicatorGroup;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.core.ReadOnlyServiceImpl;
import com.alipay.sofa.jraft.core.ReplicatorGroupImpl;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.option.ReplicatorOptions;
import com.alipay.sofa.jraft.rpc.impl.AbstractClientService;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.lang.reflect.Field;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What JRaft makes for each group, and a node with thousands of them cannot afford: a thread that looks now and then whether
 * a read barrier was overlooked, and 40 KiB for calls that wait for a thread. There is no setting for either, so they
 * are reached by reflection.
 */
public final class JraftPatches {
    private static final int CALLBACK_THREADS = 2;
    private static final int CALLBACKS_WAITING = 10_000;
    private static final long IDLE_SECONDS = 10;

    private static final Field READS = field(NodeImpl.class, "readOnlyService");
    private static final Field READ_SCANNER = field(ReadOnlyServiceImpl.class, "scheduledExecutorService");
    private static final Field CALLBACKS = field(AbstractClientService.class, "rpcExecutor");

    private static final Field COMMON_OPTIONS = field(ReplicatorGroupImpl.class, "commonOptions");

    /** JRaft's read barriers are not used (see {@link ReadIndex}), so there is none to overlook. */
    private static final ScheduledExecutorService NO_SCANNER = dropsAll();

    private JraftPatches() {}

    private static ScheduledExecutorService dropsAll() {
        ScheduledExecutorService ended = new ScheduledThreadPoolExecutor(0, new ThreadPoolExecutor.DiscardPolicy());
        ended.shutdown();
        return ended;
    }

    /**
     * Options with which {@code node} never starts that thread. JRaft asks them for the size of its ring of read barriers after it
     * has made the thread's executor, and before it gives that its task.
     */
    static RaftOptions withoutScanner(Supplier<@Nullable Node> node) {
        return new RaftOptions() {
            @Override
            public int getDisruptorBufferSize() {
                Node starting = node.get();
                if (starting != null) {
                    dismissScanner(starting);
                }
                return super.getDisruptorBufferSize();
            }
        };
    }

    private static void dismissScanner(Node node) {
        try {
            Object reads = READS.get(node);
            if (reads != null) {
                READ_SCANNER.set(reads, NO_SCANNER);
            }
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Takes the room for calls from a node that has just been started. */
    static void cut(Node node) {
        try {
            // As JRaft makes it, but for a queue that takes room only when it is used.
            ThreadPoolExecutor callbacks = new ThreadPoolExecutor(
                    0,
                    CALLBACK_THREADS,
                    IDLE_SECONDS,
                    TimeUnit.SECONDS,
                    new LinkedBlockingQueue<>(CALLBACKS_WAITING),
                    new DefaultThreadFactory("raft-callbacks", true));
            CALLBACKS.set(((NodeImpl) node).getRpcService(), callbacks);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        }
    }

    /** What the replicators of a group share: the leader's term, its log and its commit index. */
    static ReplicatorOptions commonOptions(ReplicatorGroup replicators) {
        try {
            return (ReplicatorOptions) COMMON_OPTIONS.get(replicators);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        }
    }

    /** A field of JRaft's that has no accessor. */
    public static Field field(Class<?> owner, String name) {
        try {
            Field field = owner.getDeclaredField(name);
            field.setAccessible(true);
            return field;
        } catch (NoSuchFieldException e) {
            throw new IllegalStateException("this JRaft version is not the one RaftMQ was built for: " + e, e);
        }
    }
}
