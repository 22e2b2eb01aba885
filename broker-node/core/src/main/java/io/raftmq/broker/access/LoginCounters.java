package io.raftmq.broker.access;

import java.net.InetAddress;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** How logins went, and requests of those who might not. Failed logins are logged, one in ten seconds. Thread-safe. */
public final class LoginCounters {
    private static final Logger LOG = LoggerFactory.getLogger(LoginCounters.class);
    private static final long APART_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final LongAdder logins = new LongAdder();
    private final LongAdder failed = new LongAdder();
    private final LongAdder forbidden = new LongAdder();
    private final AtomicLong loggedAt = new AtomicLong(System.nanoTime() - APART_NANOS);

    private final Predicate<String> isUser;

    LoginCounters(Predicate<String> isUser) {
        this.isUser = isUser;
    }

    public void loggedIn() {
        logins.increment();
    }

    /** Only the name of an existing user is logged: any other may be a password that was typed into the wrong field. */
    public void failed(String user, InetAddress from) {
        failed.increment();
        long last = loggedAt.get();
        long now = System.nanoTime();
        if (now - last >= APART_NANOS && loggedAt.compareAndSet(last, now)) {
            String shown = isUser.test(user) ? user : "an unknown user";
            LOG.warn(
                    "login as {} from {} failed; {} failed logins since startup",
                    shown,
                    from.getHostAddress(),
                    failed.sum());
        }
    }

    public void forbidden() {
        forbidden.increment();
    }

    /** Logins that succeeded. */
    public long logins() {
        return logins.sum();
    }

    /** Logins that failed. */
    public long failedLogins() {
        return failed.sum();
    }

    /** Requests refused for want of a grant, or of a login. */
    public long refused() {
        return forbidden.sum();
    }
}
