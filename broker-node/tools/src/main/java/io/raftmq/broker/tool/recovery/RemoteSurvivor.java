package io.raftmq.broker.tool.recovery;

import com.google.protobuf.Parser;
import io.raftmq.broker.net.PeerFailureException;
import io.raftmq.broker.net.PeerLinks;
import io.raftmq.client.ops.PortProbe;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.PingRequest;
import io.raftmq.client.wire.proto.RecoverRequest;
import io.raftmq.client.wire.proto.RecoverStep;
import io.raftmq.client.wire.proto.RecoveryEntries;
import io.raftmq.client.wire.proto.RecoveryGap;
import io.raftmq.client.wire.proto.RecoveryPlan;
import io.raftmq.client.wire.proto.RecoveryStatus;
import io.raftmq.meta.model.Endpoint;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;

/** A survivor that waits in another process, behind a {@link SurvivorHandler}. */
public final class RemoteSurvivor implements Survivor {
    /** A step reads or writes every replica of the node. */
    private static final Duration TIMEOUT = Duration.ofMinutes(10);

    private static final Duration PING_TIMEOUT = Duration.ofSeconds(5);

    private final PeerLinks links;
    private final Endpoint address;
    private final long attempt;

    /** @param attempt of the promotion that has paused the node, or 0 */
    public RemoteSurvivor(PeerLinks links, Endpoint address, long attempt) {
        this.attempt = attempt;
        this.links = links;
        this.address = address;
    }

    @Override
    public RecoveryStatus status() {
        await(links.call(address.host(), address.port(), ApiKey.PING, PingRequest.getDefaultInstance(), PING_TIMEOUT));
        return unpack(ask(step(RecoverStep.RECOVER_STATUS), new byte[0]), RecoveryStatus.parser());
    }

    @Override
    public RecoveryEntries read(RecoveryGap gap) {
        return unpack(ask(step(RecoverStep.RECOVER_READ), Gzip.pack(gap)), RecoveryEntries.parser());
    }

    @Override
    public void fill(RecoveryEntries entries) {
        ask(step(RecoverStep.RECOVER_FILL), Gzip.pack(entries));
    }

    private <T> T unpack(ByteBuffer payload, Parser<T> parser) {
        byte[] bytes = new byte[payload.remaining()];
        payload.get(bytes);
        return Gzip.unpack(bytes, parser, "the response from " + address);
    }

    @Override
    public void prepare(RecoveryPlan plan) {
        ask(step(RecoverStep.RECOVER_PREPARE), Gzip.pack(plan));
    }

    @Override
    public void apply(String clusterId) {
        ask(step(RecoverStep.RECOVER_APPLY).setClusterId(clusterId), new byte[0]);
    }

    @Override
    public void release() {
        try {
            ask(step(RecoverStep.RECOVER_RELEASE), new byte[0]);
        } catch (RecoveryException e) {
            if (!e.isUnreachable()) { // it may exit before its response is sent
                throw e;
            }
        }
    }

    private static RecoverRequest.Builder step(RecoverStep step) {
        return RecoverRequest.newBuilder().setStep(step);
    }

    private ByteBuffer ask(RecoverRequest.Builder request, byte[] payload) {
        return await(links.exchange(
                        address.host(),
                        address.port(),
                        1,
                        ApiKey.RECOVER,
                        request.setAttempt(attempt).build(),
                        ByteBuffer.wrap(payload),
                        TIMEOUT))
                .payload();
    }

    /** See {@link PortProbe#answers}. */
    public static boolean answers(Endpoint address) {
        return PortProbe.answers(address.host(), address.port());
    }

    /** Waits for another node's response, or throws its {@link PeerFailureException}. */
    public static <T> T join(CompletableFuture<T> response) {
        try {
            return response.get();
        } catch (InterruptedException e) {
            throw RecoveryException.interrupted();
        } catch (ExecutionException e) {
            throw e.getCause() instanceof PeerFailureException failure
                    ? failure
                    : new CompletionException(e.getCause());
        }
    }

    private <T> T await(CompletableFuture<T> response) {
        try {
            return join(response);
        } catch (PeerFailureException failure) {
            if (attempt != 0
                    && failure.code() == ErrorCode.NOT_READY
                    && !failure.isSilence()
                    && !failure.isStranger()) {
                // The node has restarted, or the lease has ended.
                throw RecoveryException.unreachable(address + ": " + failure.getMessage());
            }
            throw failure.isSilence()
                    ? RecoveryException.unreachable(String.valueOf(failure.getMessage()))
                    : new RecoveryException(address + ": " + failure.getMessage());
        }
    }
}
