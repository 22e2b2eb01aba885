package io.raftmq.store.transport;

import com.alipay.sofa.jraft.ReplicatorGroup;
import com.alipay.sofa.jraft.option.ReplicatorOptions;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.storage.LogManager;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import org.jspecify.annotations.Nullable;

/**
 * Takes payloads past JRaft's replicators, which would copy them into a new buffer for each follower. A replicator makes a request in
 * one go, on one thread: it asks its log for the term before, then for the entries, and calls the transport. So this stands in for
 * that log, and the payloads are {@link HeldPayloads held} by the thread meanwhile.
 */
final class PayloadBypass implements InvocationHandler {
    private static final ThreadLocal<HeldPayloads> HELD = ThreadLocal.withInitial(HeldPayloads::new);

    private final LogManager log;
    private final int enoughBytes;

    private PayloadBypass(LogManager log, int enoughBytes) {
        this.log = log;
        this.enoughBytes = enoughBytes;
    }

    /** For the replicators that {@code group} starts from now on; any that it has already go on copying. */
    static void install(ReplicatorGroup group, int enoughBytes) {
        ReplicatorOptions options = JraftPatches.commonOptions(group);
        options.setLogManager(viewOf(options.getLogManager(), enoughBytes));
    }

    /** @param enoughBytes a request that has so many takes no further entry: JRaft's own bound, which counts only what it copies */
    static LogManager viewOf(LogManager log, int enoughBytes) {
        return (LogManager) Proxy.newProxyInstance(
                LogManager.class.getClassLoader(),
                new Class<?>[] {LogManager.class},
                new PayloadBypass(log, enoughBytes));
    }

    /** The request that this thread has just made, as the follower must get it. */
    static AppendEntriesRequest completed(AppendEntriesRequest request) {
        return HELD.get().putBack(request);
    }

    @Override
    public @Nullable Object invoke(Object view, Method method, Object[] arguments) throws Throwable {
        if (method.getName().equals("getEntry")) {
            HeldPayloads held = HELD.get();
            return held.bytes() < enoughBytes ? ReplicatorReads.take(log, (long) arguments[0], held) : null;
        }
        if (method.getName().equals("wait")) {
            return ReplicatorReads.waitForMore(
                    log, (long) arguments[0], (LogManager.NewLogCallback) arguments[1], arguments[2]);
        }
        if (method.getName().equals("getTerm")) {
            HELD.get().clear(); // a request begins, and the one before may have failed half made
            return log.getTerm((long) arguments[0]);
        }
        if (method.getName().equals("getFirstLogIndex")) {
            return log.getFirstLogIndex(); // asked twice for each append, so without reflection
        }
        try {
            return method.invoke(log, arguments);
        } catch (InvocationTargetException e) {
            throw e.getCause();
        }
    }
}
