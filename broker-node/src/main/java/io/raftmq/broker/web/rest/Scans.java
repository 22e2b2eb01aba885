package io.raftmq.broker.web.rest;

import io.raftmq.broker.web.http.HttpError;
import io.raftmq.client.FailureCode;
import io.raftmq.client.MessageId;
import io.raftmq.client.ops.search.IdResolver;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;

/** Limits the requests that may read a whole topic, since each holds one of the server's few workers meanwhile. */
final class Scans {
    private static final int MAX_SCANS = 3;

    private final Semaphore permits = new Semaphore(MAX_SCANS);

    <T> T scan(Supplier<T> work) {
        if (!permits.tryAcquire()) {
            throw new HttpError(
                    503,
                    FailureCode.BUSY.name(),
                    MAX_SCANS + " searches or audits are running on this node; retry later");
        }
        try {
            return work.get();
        } finally {
            permits.release();
        }
    }

    MessageId messageId(Input in, String id) {
        return IdResolver.needsSearch(id) ? scan(() -> IdResolver.resolve(in.admin(), id)) : MessageId.parse(id);
    }

    MessageId letterId(Input in, String id) {
        return IdResolver.needsSearch(id)
                ? scan(() -> IdResolver.resolveLetter(in.admin(), in.group(), id))
                : MessageId.parse(id);
    }
}
