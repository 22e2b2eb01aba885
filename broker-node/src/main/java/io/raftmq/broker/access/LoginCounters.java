package io.raftmq.broker.access;

import java.net.InetAddress;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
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

    public void loggedIn() {
        logins.increment();
    }

    /** @param user as he named himself: anybody may have written it */
    public void failed(String user, InetAddress from) {
        failed.increment();
        long last = loggedAt.get();
        long now = System.nanoTime();
        if (now - last >= APART_NANOS && loggedAt.compareAndSet(last, now)) {
            String shown = user.substring(0, Math.min(user.length(), 127)).replaceAll("[^\\p{Graph}]", "?");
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
