package io.raftmq.broker.access;

import java.net.InetAddress;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Slows down guessing in every protocol. Wrong credentials are refused after a delay. A guesser need not wait for that refusal, so
 * for a while all logins from the same address are delayed too. Thread-safe.
 */
public final class LoginPolicy {
    public static final int DELAY_MS = 500;

    private final Access access;
    private final WrongPasswords wrong = new WrongPasswords(System::nanoTime);

    /** Runs a task after a delay. */
    public interface Timer {
        void later(int ms, Runnable task);

        static Timer of(ScheduledExecutorService executor) {
            return (ms, task) -> {
                var unused = executor.schedule(task, ms, TimeUnit.MILLISECONDS);
            };
        }
    }

    /**
     * The result of a login by signature.
     *
     * @param secret null if it is refused
     * @param confirmed false if this node may not know the newest users
     */
    public record Verdict(@Nullable SigningSecret secret, boolean confirmed) {}

    LoginPolicy(Access access) {
        this.access = access;
    }

    /** Completes with true when a login from this address may proceed. */
    public CompletableFuture<Boolean> admit(InetAddress from, Timer timer) {
        return wrong.cameLatelyFrom(from) ? delay(timer) : CompletableFuture.completedFuture(true);
    }

    /**
     * Notes wrong credentials, and completes when they may be refused. They may be so new that only the metadata leader knows
     * them, so this node catches up first, unless the client has left.
     *
     * @return whether it has caught up
     */
    public CompletableFuture<Boolean> penalize(InetAddress from, Timer timer, BooleanSupplier open) {
        wrong.cameFrom(from);
        return delay(timer)
                .thenCompose(waited -> open.getAsBoolean()
                        ? access.newest().handle((image, thrown) -> thrown == null)
                        : CompletableFuture.completedFuture(false));
    }

    /** Decides and counts a login by signature. The result is complete at once, or is completed on {@code loop}. */
    public CompletableFuture<Verdict> logIn(
            String user,
            Predicate<byte[]> signature,
            InetAddress from,
            ScheduledExecutorService loop,
            BooleanSupplier open) {
        Function<Boolean, Verdict> decide = confirmed -> {
            SigningSecret secret = SigningSecret.provedBy(user, signature, access);
            if (secret == null) {
                access.counters().failed(user, from);
            } else {
                access.counters().loggedIn();
            }
            return new Verdict(secret, confirmed);
        };
        return SigningSecret.provedBy(user, signature, access) == null
                ? penalize(from, Timer.of(loop), open).thenApplyAsync(decide, loop)
                : admit(from, Timer.of(loop)).thenApply(decide);
    }

    private static CompletableFuture<Boolean> delay(Timer timer) {
        CompletableFuture<Boolean> over = new CompletableFuture<>();
        timer.later(DELAY_MS, () -> over.complete(true));
        return over;
    }
}
