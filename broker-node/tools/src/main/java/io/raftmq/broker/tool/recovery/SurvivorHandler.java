package io.raftmq.broker.tool.recovery;

import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.raftmq.broker.api.Call;
import io.raftmq.broker.api.Payload;
import io.raftmq.broker.request.common.ApiHandler;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.RecoverRequest;
import io.raftmq.client.wire.proto.RecoverResponse;
import io.raftmq.client.wire.proto.RecoverStep;
import io.raftmq.client.wire.proto.RecoveryEntries;
import io.raftmq.client.wire.proto.RecoveryGap;
import io.raftmq.client.wire.proto.RecoveryPlan;
import io.raftmq.store.commitlog.api.LogFullException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;

/** RECOVER in {@code raftmq recover --wait}: takes the requests from the event loops to the one thread that owns the store. */
public final class SurvivorHandler implements ApiHandler<RecoverRequest> {
    private static final int MAX_WAITING = 4;

    private record Request(RecoverRequest header, byte[] payload, Call call) {}

    private final BlockingQueue<Request> waiting = new ArrayBlockingQueue<>(MAX_WAITING);

    @Override
    public void handle(Call call, RecoverRequest header) {
        if (!waiting.offer(new Request(header, ByteBufUtil.getBytes(call.payload()), call))) {
            call.fail(ErrorCode.BUSY, "this node is still busy with earlier recovery requests");
        }
    }

    /** Serves requests on the calling thread until the coordinator says that the recovery is over. */
    public void serve(Survivor survivor) throws InterruptedException {
        while (true) {
            Request request = waiting.take();
            answer(request, survivor);
            if (request.header().getStep() == RecoverStep.RECOVER_RELEASE) {
                return;
            }
        }
    }

    /** Serves one request, if one arrives in time. */
    public void serveNext(Survivor survivor, LongPredicate holdsLease, Duration wait) throws InterruptedException {
        Request request = waiting.poll(wait.toMillis(), TimeUnit.MILLISECONDS);
        if (request != null && holdsLease.test(request.header().getAttempt())) {
            answer(request, survivor);
        } else if (request != null && request.header().getAttempt() != 0) {
            request.call().fail(ErrorCode.NOT_READY, "this node has left the promotion: repeat the command");
        } else if (request != null) {
            request.call().fail(ErrorCode.INVALID_ARGUMENT, "this node is paused for another raftmq site promote");
        }
    }

    private static void answer(Request request, Survivor survivor) {
        try {
            byte[] result = execute(request, survivor);
            request.call()
                    .answer(RecoverResponse.getDefaultInstance(), Payload.of(List.of(Unpooled.wrappedBuffer(result))));
        } catch (RecoveryException | LogFullException e) {
            request.call().fail(ErrorCode.INVALID_ARGUMENT, String.valueOf(e.getMessage()));
        }
    }

    private static byte[] execute(Request request, Survivor survivor) {
        switch (request.header().getStep()) {
            case RECOVER_STATUS -> {
                return Gzip.pack(survivor.status());
            }
            case RECOVER_READ -> {
                return Gzip.pack(survivor.read(Gzip.unpack(request.payload(), RecoveryGap.parser(), "the gap")));
            }
            case RECOVER_FILL -> survivor.fill(Gzip.unpack(request.payload(), RecoveryEntries.parser(), "the copy"));
            case RECOVER_PREPARE -> survivor.prepare(Gzip.unpack(request.payload(), RecoveryPlan.parser(), "the plan"));
            case RECOVER_APPLY -> survivor.apply(request.header().getClusterId());
            case RECOVER_RELEASE -> survivor.release();
            case UNRECOGNIZED ->
                throw new RecoveryException("unknown recovery step: run the same version on all survivors");
        }
        return new byte[0];
    }
}
