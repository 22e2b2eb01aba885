package io.raftmq.chaos.planted;

import java.util.List;
import java.util.function.LongConsumer;

/** The general checkers: each takes a seed and throws if what it looks at is not as it must be. */
enum Hunt {
    CRASHES("raft-store", "io.raftmq.store.", "io.raftmq.store.commitlog.CrashHunt"),
    DAMAGE("raft-store", "io.raftmq.store.", "io.raftmq.store.commitlog.DamageHunt"),
    METADATA("meta", "io.raftmq.meta.", "io.raftmq.meta.runtime.RegisterHunt"),
    PARTITION("broker-node/partition", "io.raftmq.broker.", "io.raftmq.broker.partition.PartitionHunt"),
    /** Runs in a JVM of its own: see {@link SafetyBugsTest}. */
    RANDOM_RUN,
    // Real Raft groups, each on the directed schedule of the same name.
    ERASED_REPLICA_RETURNS,
    SECOND_MEMBER_FAR_BEHIND,
    VOTER_MISSED_A_CHANGE,
    MAJORITY_FORGETS,
    LEADER_MEETS_CORRUPTION;

    private static final String RAFT = "io.raftmq.store.raft.sim.RaftHunt";

    final String module;
    /** What a hunt loads for itself, so that a planted class takes the place of the clean one. */
    @SuppressWarnings("ImmutableEnumChecker")
    final List<String> packages;

    @SuppressWarnings("ImmutableEnumChecker")
    final List<Long> seeds;

    private final String className;

    Hunt(String module, String packages, String className) {
        this.module = module;
        this.packages = List.of(packages);
        this.seeds = List.of(101L, 202_000L, 303_000_000L);
        this.className = className;
    }

    /** JRaft keeps the store's classes in static fields, so it is loaded again too. */
    Hunt() {
        this.module = "raft-store";
        this.packages = List.of("io.raftmq.store.", "com.alipay.sofa.jraft.", "com.lmax.disruptor.");
        this.seeds = List.of(0L);
        this.className = RAFT;
    }

    /** The hunt, in the world of a class loader. */
    LongConsumer in(ClassLoader world) throws ReflectiveOperationException {
        Class<?> hunt = world.loadClass(className);
        return (LongConsumer)
                (className.equals(RAFT)
                        ? hunt.getDeclaredConstructor(String.class).newInstance(name())
                        : hunt.getDeclaredConstructor().newInstance());
    }
}
