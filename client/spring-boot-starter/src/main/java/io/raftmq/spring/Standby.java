package io.raftmq.spring;

import io.raftmq.client.FailureCode;
import io.raftmq.client.PushConsumer;
import io.raftmq.client.RaftMqException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Lets an application start beside a higher revision, as it must in a rolling rollback. Its consumer starts when that one has left. */
final class Standby {
    private static final Logger LOG = LoggerFactory.getLogger(Standby.class);
    private static final long RETRY_MS = 2_000;

    private Standby() {}

    /** Returns false if the consumer stands by. */
    static boolean start(PushConsumer consumer, String group) {
        try {
            consumer.start();
            return true;
        } catch (RaftMqException e) {
            if (e.code() != FailureCode.STALE_SUBSCRIPTION) {
                throw e;
            }
            LOG.warn("the listener of group {} stands by: {}", group, e.getMessage());
            Thread thread = new Thread(() -> retry(consumer, group), "raftmq-standby-" + group);
            thread.setDaemon(true);
            thread.start();
            return false;
        }
    }

    private static void retry(PushConsumer consumer, String group) {
        try {
            do {
                Thread.sleep(RETRY_MS);
            } while (!tryStart(consumer, group));
        } catch (IllegalStateException closed) {
            LOG.debug("the listener of group {} was stopped while it stood by", group);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static boolean tryStart(PushConsumer consumer, String group) {
        try {
            consumer.start();
            return true;
        } catch (RaftMqException e) {
            if (e.code() != FailureCode.STALE_SUBSCRIPTION) {
                LOG.warn("the listener of group {} cannot start yet: {}", group, e.getMessage());
            }
            return false;
        }
    }
}
