package io.raftmq.broker.request.consume;

import io.raftmq.broker.api.Call;
import io.raftmq.broker.replica.runtime.LeaderContext;
import io.raftmq.broker.replica.runtime.Poll;
import io.raftmq.broker.request.common.FlowControl;
import io.raftmq.client.wire.proto.FetchRequest;
import io.raftmq.client.wire.proto.FetchResponse;
import org.jspecify.annotations.Nullable;

/** Holds a consumer's fetch back while its group is paused or its topic is not readable. Owned by the partition's loop. */
final class PausableFetch implements Poll {
    /** A change of the metadata does not wake parked polls. */
    static final int RECHECK_MS = 500;

    private final Poll fetch;
    private final FetchRequest request;
    private final FlowControl flow;
    private long recheckAtMs = Long.MAX_VALUE;

    private PausableFetch(Poll fetch, FetchRequest request, FlowControl flow) {
        this.fetch = fetch;
        this.request = request;
        this.flow = flow;
    }

    /** Lookups by operators and by nodes are never held back. */
    static Poll of(Poll fetch, FetchRequest request, FlowControl flow) {
        boolean consumer = request.hasFence() || !request.getMetricsGroup().isEmpty() || request.getMinBytes() > 0;
        return consumer ? new PausableFetch(fetch, request, flow) : fetch;
    }

    @Override
    public Call call() {
        return fetch.call();
    }

    @Override
    public long deadlineNanos() {
        return fetch.deadlineNanos();
    }

    @Override
    public long retryAtMs() {
        return Math.min(recheckAtMs, fetch.retryAtMs());
    }

    @Override
    public @Nullable String sharesFate() {
        return fetch.sharesFate();
    }

    @Override
    public Attempt attempt(LeaderContext leader, boolean last) {
        String group = request.hasFence() ? request.getFence().getGroup() : request.getMetricsGroup();
        if (!flow.isPaused(request.getTopicUid(), group)) {
            recheckAtMs = Long.MAX_VALUE;
            return fetch.attempt(leader, last);
        }
        if (Fences.refuse(call(), request, leader)) {
            return Attempt.ANSWERED;
        }
        if (!last && request.getMaxWaitMs() > 0) {
            recheckAtMs = leader.nowMs() + RECHECK_MS;
            return Attempt.WAITING;
        }
        call().answer(FetchResponse.newBuilder()
                .setLogStartOffset(leader.machine().logStartOffset())
                .setEndOffset(leader.machine().endOffset())
                .build());
        return Attempt.ANSWERED;
    }
}
