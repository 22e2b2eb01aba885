package io.raftmq.store.transport;

import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.rpc.RpcRequests.ErrorResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.GetFileRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.GetFileResponse;
import com.alipay.sofa.jraft.util.Endpoint;
import com.google.protobuf.Message;
import com.google.protobuf.UnsafeByteOperations;
import io.raftmq.store.PeerAddress;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Base64;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Requests between nodes that are not part of Raft: a service name, a few bytes there, up to a frame's worth back. Thread-safe.
 *
 * <p>A node closes the link on a message type that it does not know, so these travel as a snapshot read of zero bytes, which JRaft
 * never sends. A release without this class answers such a read with an error and keeps the link.
 */
public final class PeerRequests {
    private static final char SEPARATOR = ' ';

    private final RaftTransport transport;
    private final Map<String, Handler> handlers = new ConcurrentHashMap<>();

    /** Answers the requests of one service. */
    @FunctionalInterface
    public interface Handler {
        /**
         * Runs on the few threads that also read snapshots for peers: it may read the disk, and hands longer work to another thread.
         * The response must fit a frame, and must not be changed afterwards.
         */
        CompletableFuture<ByteBuffer> answer(ByteBuffer request);
    }

    /** The peer is up and does not offer the service: it runs an older release, or is still starting. */
    public static final class UnsupportedException extends IOException {
        private static final long serialVersionUID = 1L;

        UnsupportedException(String message) {
            super(message);
        }
    }

    PeerRequests(RaftTransport transport) {
        this.transport = transport;
    }

    /** Offers a service under a name without spaces. A changed format takes a new name. */
    public void serve(String service, Handler handler) {
        if (service.indexOf(SEPARATOR) >= 0 || handlers.putIfAbsent(service, handler) != null) {
            throw new IllegalArgumentException("the service name has a space or is taken: " + service);
        }
    }

    /**
     * Sends a request to the node of {@code peer}, whatever its incarnation. Never blocks. The future completes on a thread of the
     * transport, which must not be kept; it fails with {@link UnsupportedException}, or with another {@link IOException} if the peer is
     * down, does not answer in time, or its handler failed.
     */
    public CompletableFuture<ByteBuffer> ask(PeerAddress peer, String service, byte[] request, Duration timeout) {
        CompletableFuture<ByteBuffer> result = new CompletableFuture<>();
        try {
            transport.call(
                    new Endpoint(peer.host(), peer.port()),
                    encode(service, request),
                    timeout.toMillis(),
                    transport.commonLane(),
                    (response, failure) -> complete(result, service + " at " + peer, response, failure));
        } catch (RemotingException notSent) {
            complete(result, service + " at " + peer, null, notSent);
        }
        return result;
    }

    static GetFileRequest encode(String service, byte[] request) {
        return GetFileRequest.newBuilder()
                .setReaderId(0)
                .setOffset(0)
                .setCount(0)
                .setFilename(service + SEPARATOR + Base64.getEncoder().encodeToString(request))
                .build();
    }

    private static void complete(
            CompletableFuture<ByteBuffer> result,
            String what,
            @Nullable Message response,
            @Nullable Throwable failure) {
        if (response instanceof GetFileResponse file && !file.hasErrorResponse()) {
            result.complete(file.getData().asReadOnlyByteBuffer());
            return;
        }
        Message refusal = response instanceof GetFileResponse file ? file.getErrorResponse() : response;
        if (!(refusal instanceof ErrorResponse error)) {
            result.completeExceptionally(new IOException(what + " did not respond: " + failure, failure));
        } else if (error.getErrorCode() == RaftError.EREQUEST.getNumber()) {
            result.completeExceptionally(new UnsupportedException(what + " is not supported"));
        } else {
            result.completeExceptionally(new IOException(what + " failed: " + error.getErrorMsg()));
        }
    }

    /** Returns false for a request that no service here takes, which is left to JRaft. */
    boolean handle(InboundCall call, Message request) {
        if (!(request instanceof GetFileRequest file) || file.getCount() != 0) {
            return false;
        }
        String text = file.getFilename();
        int end = text.indexOf(SEPARATOR);
        Handler handler = end < 0 ? null : handlers.get(text.substring(0, end));
        if (handler == null) {
            return false;
        }
        var unused = handler.answer(ByteBuffer.wrap(Base64.getDecoder().decode(text.substring(end + 1))))
                .whenComplete((bytes, failure) -> call.sendResponse(failure == null ? success(bytes) : error(failure)));
        return true;
    }

    private static Message success(ByteBuffer bytes) {
        return GetFileResponse.newBuilder()
                .setEof(true)
                .setData(UnsafeByteOperations.unsafeWrap(bytes.slice()))
                .build();
    }

    private static Message error(Throwable failure) {
        return ErrorResponse.newBuilder()
                .setErrorCode(RaftError.EINTERNAL.getNumber())
                .setErrorMsg(String.valueOf(failure))
                .build();
    }
}
