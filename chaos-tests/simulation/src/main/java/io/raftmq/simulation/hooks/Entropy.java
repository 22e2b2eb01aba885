package io.raftmq.simulation.hooks;

import io.raftmq.simulation.scheduler.Jdk;
import io.raftmq.simulation.scheduler.Replaces;
import io.raftmq.simulation.scheduler.Scheduler;
import java.security.SecureRandom;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;

/** Derives the JDK's random numbers from the seed. {@code new Random()} follows from the virtual clock. */
public final class Entropy {
    private static final Random SECURE = new Random(~Scheduler.SEED);
    private static final Random FILE_NAMES = new Random(System.nanoTime());

    private Entropy() {}

    /** Fixes the iteration order of {@code Set.of} and {@code Map.of}, and the seeds of {@code ThreadLocalRandom}. */
    public static void seedJdk() {
        Jdk.overwrite(Jdk.field("java.util.ImmutableCollections", "SALT32L"), SECURE.nextLong(1L << 32));
        Jdk.overwrite(Jdk.field("java.util.ImmutableCollections", "REVERSE"), SECURE.nextBoolean());
        ((AtomicLong) Jdk.read(Jdk.field("java.util.concurrent.ThreadLocalRandom", "seeder"), null))
                .set(SECURE.nextLong());
    }

    /** Called first in {@code SecureRandom.nextBytes}; returns whether it filled the array. */
    public static boolean nextBytes(byte[] bytes) {
        if (Scheduler.current() == null) {
            return false;
        }
        SECURE.nextBytes(bytes);
        return true;
    }

    /** JVMs with the same seed share the temporary directory, so these names stay random. Their length is fixed. */
    @Replaces(value = "java/security/SecureRandom", in = "java/")
    public static long nextLong(SecureRandom ofTemporaryFiles) {
        return FILE_NAMES.nextLong(1L << 62, Long.MAX_VALUE);
    }
}
