package io.raftmq.broker.web.inprocess;

import java.time.Duration;

/** Lets the idle time of HTTP consumers pass at once. */
public final class IdleConsumers {
    private IdleConsumers() {}

    /** Returns how many were closed. */
    public static int close(InProcessClients clients) {
        return clients.closeIdleConsumers(Duration.ZERO);
    }
}
