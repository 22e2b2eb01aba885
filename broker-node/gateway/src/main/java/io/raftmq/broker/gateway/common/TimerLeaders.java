package io.raftmq.broker.gateway.common;

import io.netty.util.concurrent.EventExecutor;
import io.raftmq.broker.api.CallFailedException;
import io.raftmq.broker.api.Caller;
import io.raftmq.broker.api.Request;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.TimerCancellation;
import io.raftmq.client.wire.proto.CancelTimerRequest;
import io.raftmq.client.wire.proto.CancelTimerResponse;
import io.raftmq.client.wire.proto.FindTimersRequest;
import io.raftmq.client.wire.proto.FindTimersResponse;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;

/**
 * Makes the requests of one client's cancellation, on its event loop.
 *
 * @param earlierSends by partition: completes when the timers that this node has received for it are stored
 */
record TimerLeaders(
        GatewayServices node,
        EventExecutor loop,
        Send send,
        BooleanSupplier givenUp,
        LeaderWait leaderWait,
        IntFunction<CompletableFuture<?>> earlierSends)
        implements TimerCancellation.Leaders {
    @Override
    public CompletableFuture<FindTimersResponse> find(FindTimersRequest request) {
        boolean isNew = request.getPartition() >= send.topic().partitions()
                || Availability.isNew(node.api().image(), send.topic(), request.getPartition());
        Request<FindTimersResponse> find = Request.of(ApiKey.FIND_TIMERS, request)
                .withTimeout(LeaderWait.LONGEST)
                .retryingIf(failure -> !leaderWait.isOver(System.nanoTime(), isNew, false));
        return earlierSends
                .apply(request.getPartition())
                .thenComposeAsync(stored -> node.api().call(caller(), find), loop)
                .thenApply(response -> {
                    // Its client may have gone on through another node, and have set a newer timer.
                    if (givenUp.getAsBoolean()) {
                        throw new CallFailedException(ErrorCode.NOT_READY, "the cancellation took too long; retry");
                    }
                    return response.header();
                });
    }

    @Override
    public CompletableFuture<CancelTimerResponse> cancel(CancelTimerRequest request) {
        return node.api()
                .call(caller(), Request.of(ApiKey.CANCEL_TIMER, request))
                .thenApply(response -> response.header());
    }

    @Override
    public RuntimeException forbidden(String message) {
        return new CallFailedException(ErrorCode.FORBIDDEN, message);
    }

    private Caller caller() {
        Caller caller = node.admittedCaller(loop, () -> true, send.user());
        caller.nameClient(send.clientId());
        return caller;
    }
}
