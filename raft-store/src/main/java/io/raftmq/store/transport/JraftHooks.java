package io.raftmq.store.transport;

import com.alipay.sofa.jraft.JRaftUtils;
import com.alipay.sofa.jraft.rpc.RaftRpcFactory;
import com.alipay.sofa.jraft.util.Recyclers;
import com.alipay.sofa.jraft.util.RpcFactoryHelper;
import com.alipay.sofa.jraft.util.timer.RaftTimerFactory;
import com.lmax.disruptor.EventFactory;
import com.lmax.disruptor.Place;
import com.lmax.disruptor.RingBuffer;
import com.lmax.disruptor.Rings;
import com.lmax.disruptor.dsl.Disruptor;
import io.raftmq.store.transport.liveness.FirableTimerFactory;
import java.lang.reflect.Constructor;
import java.util.Arrays;
import java.util.List;
import java.util.ServiceConfigurationError;
import java.util.function.Supplier;
import org.slf4j.LoggerFactory;

/**
 * Verifies, once per JVM, what RaftMQ relies on in JRaft beyond its API. Most of these hooks would fail silently. See
 * docs/internals/jraft-hooks.md.
 */
public final class JraftHooks {
    private static final String JRAFT = "com.alipay.sofa.jraft.";
    private static final String MERGE_SERVICES =
            "Keep raft-store's META-INF/services files; when jars are merged, these files must be concatenated";
    private static final String RIGHT_JRAFT = "Put an unmodified jraft-core " + JraftClasses.VERSION
            + ", and no other, on the class path (not the module path)";

    /** The classes that look private fields of JRaft up in their static initializers. */
    static final List<String> FIELD_USERS = List.of(
            "io.raftmq.store.raft.LogPlace",
            "io.raftmq.store.raft.ReplicaLogManager",
            "io.raftmq.store.transport.ElectionTimers",
            "io.raftmq.store.transport.JraftPatches",
            "io.raftmq.store.transport.PreVotes",
            "io.raftmq.store.transport.StandbyReplicator");

    /** In order; later checks presume the earlier ones. */
    private static final List<Hook> HOOKS = List.of(
            new Hook("JRaft's classes", JraftClasses::verify, RIGHT_JRAFT),
            new Hook(
                    "Disruptor replacement",
                    JraftHooks::disruptorIsOurs,
                    "Remove com.lmax:disruptor from the class path; raft-store has its own classes of these names"),
            new Hook("ring placement", JraftHooks::ringsAreToldApart, RIGHT_JRAFT),
            new Hook(
                    "timer factory",
                    () -> provides(RaftTimerFactory.class, JRaftUtils::raftTimerFactory, FirableTimerFactory.class),
                    MERGE_SERVICES),
            new Hook(
                    "RPC factory",
                    () -> provides(RaftRpcFactory.class, RpcFactoryHelper::rpcFactory, NettyRaftRpcFactory.class),
                    MERGE_SERVICES),
            new Hook("private fields", JraftHooks::fieldsAreAccessible, RIGHT_JRAFT),
            new Hook("closure pool overflow", Overflow::taken, RIGHT_JRAFT));

    private static boolean verified;

    private interface Check {
        /** Throws if the hook does not hold. */
        void run() throws Exception;
    }

    private record Hook(String name, Check check, String remedy) {}

    private JraftHooks() {}

    /** @throws IllegalStateException naming the first hook that does not hold, the cause and the remedy */
    public static synchronized void verify() {
        if (verified) {
            return;
        }
        JraftBuffers.keepNone(); // before any class of JRaft is initialized
        for (Hook hook : HOOKS) {
            try {
                hook.check().run();
            } catch (Exception | LinkageError | ServiceConfigurationError e) {
                throw new IllegalStateException(
                        "the JRaft hook \"" + hook.name() + "\" does not hold: " + causeOf(e) + ". " + hook.remedy()
                                + ". The data directory is not at fault",
                        e);
            }
        }
        if (poolsBuffers()) {
            LoggerFactory.getLogger(JraftHooks.class)
                    .warn(
                            "JRaft pools buffers per thread without a common bound, which may fill the heap: start the JVM with"
                                    + " -Djraft.recyclers.maxCapacityPerThread=0");
        }
        verified = true;
    }

    private static boolean poolsBuffers() {
        try {
            return JraftPatches.field(Recyclers.class, "MAX_CAPACITY_PER_THREAD")
                            .getInt(null)
                    > 0;
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        }
    }

    private static String causeOf(Throwable failure) {
        Throwable cause = failure instanceof ExceptionInInitializerError && failure.getCause() != null
                ? failure.getCause()
                : failure;
        return cause instanceof IllegalStateException ? String.valueOf(cause.getMessage()) : cause.toString();
    }

    private static void disruptorIsOurs() {
        for (Class<?> type : List.of(Disruptor.class, RingBuffer.class)) {
            if (Arrays.stream(type.getDeclaredFields()).noneMatch(field -> field.getType() == Place.class)) {
                throw new IllegalStateException(type.getName() + " is not RaftMQ's: it comes from "
                        + type.getResource(type.getSimpleName() + ".class"));
            }
        }
    }

    private static void ringsAreToldApart() throws ReflectiveOperationException {
        Rings rings = new Rings(Rings.on(Runnable::run), Rings.on(Runnable::run), Rings.on(Runnable::run));
        isPlaced(rings, "core.NodeImpl$LogEntryAndClosureFactory", rings.steps());
        isPlaced(rings, "core.FSMCallerImpl$ApplyTaskFactory", rings.steps());
        isPlaced(rings, "storage.impl.LogManagerImpl$StableClosureEventFactory", rings.log());
        isPlaced(rings, "core.ReadOnlyServiceImpl$ReadIndexEventFactory", rings.reads());
    }

    private static void isPlaced(Rings rings, String factory, Place expected) throws ReflectiveOperationException {
        Constructor<?> constructor = Class.forName(JRAFT + factory).getDeclaredConstructor();
        constructor.setAccessible(true);
        EventFactory<?> events = (EventFactory<?>) constructor.newInstance();
        rings.during(() -> {
            if (!Rings.placeOf(events).equals(expected)) {
                throw new IllegalStateException("the ring of " + factory + " would run on the wrong threads");
            }
        });
    }

    private static <T> void provides(Class<T> service, Supplier<T> chosenByJraft, Class<? extends T> ours) {
        T chosen = chosenByJraft.get();
        if (!ours.isInstance(chosen)) {
            throw new IllegalStateException("META-INF/services/" + service.getName() + " made JRaft choose "
                    + chosen.getClass().getName() + " instead of " + ours.getName());
        }
    }

    private static void fieldsAreAccessible() throws ClassNotFoundException {
        for (String user : FIELD_USERS) {
            Class.forName(user);
        }
    }
}
