package io.raftmq.client.objectstore;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.ConnectException;
import java.net.ProxySelector;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.channels.UnresolvedAddressException;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Flow;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Single HTTP requests, with a limit on the response's size and a deadline that covers its body. Follows no redirect. Thread-safe. */
final class Http {
    private static final int MIN_BYTES_PER_MS = 128;
    private static final int MAX_ERROR_BYTES = 4_096;
    private static final Pattern ERROR_CODE = Pattern.compile("<Code>(\\w{1,100})</Code>");
    private static final Set<String> TRANSIENT_CODES = Set.of(
            "RequestTimeout", "IncompleteBody", "BadDigest", "OperationAborted", "Throttling", "IDPCommunicationError");

    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Response(int status, byte[] body) {
        boolean isOk() {
            return status / 100 == 2;
        }

        String text() {
            return new String(body, UTF_8);
        }

        /** The error code of S3 or STS; empty if there is none. */
        String code() {
            Matcher code = ERROR_CODE.matcher(isOk() ? "" : text());
            return code.find() ? code.group(1) : "";
        }

        /** The message leaves out the body, which may repeat credentials. */
        Response requireOk() throws IOException {
            if (isOk()) {
                return this;
            }
            String message = ("HTTP " + status + " " + code()).strip();
            boolean passes = (status >= 500 && status != 501)
                    || status == 408
                    || status == 429
                    || TRANSIENT_CODES.contains(code());
            throw passes ? new TransientException(message, null) : new IOException(message);
        }
    }

    private final HttpClient client;
    private final Duration timeout;

    /** @param timeout of a request; each 128 bytes transferred add a millisecond */
    Http(Duration timeout, ProxySelector proxies) {
        this.timeout = timeout;
        this.client = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .proxy(proxies)
                .build();
    }

    /** @param limit the rest of a longer body is not read */
    Response send(String method, URI uri, Map<String, String> headers, byte[] content, int limit) throws IOException {
        HttpRequest.Builder request = HttpRequest.newBuilder(uri)
                .method(method, content.length == 0 ? HttpRequest.BodyPublishers.noBody() : body(content));
        for (Map.Entry<String, String> header : headers.entrySet()) {
            if (header.getValue().chars().anyMatch(c -> c < ' ' || c > '~')) { // the JDK's message would show the value
                throw new IOException("the value for the header " + header.getKey() + " has an invalid character");
            }
            request.header(header.getKey(), header.getValue());
        }
        AtomicLong transferred = new AtomicLong(content.length);
        // Completed by the body itself: the JDK may fail the exchange when a body is cut off at the limit.
        CompletableFuture<Response> response = new CompletableFuture<>();
        CompletableFuture<?> pending = client.sendAsync(
                request.build(), head -> new LimitedBody(head.statusCode(), limit, transferred, response));
        var unused = pending.whenComplete((done, failure) -> {
            if (failure != null) {
                response.completeExceptionally(failure);
            }
        });
        try {
            return await(response, transferred);
        } catch (ExecutionException e) {
            throw explained(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted");
        } finally {
            if (!response.isDone()) {
                pending.cancel(true);
            }
        }
    }

    /** The JDK's publisher for an array would first copy all of it. */
    private static HttpRequest.BodyPublisher body(byte[] content) {
        return HttpRequest.BodyPublishers.fromPublisher(
                HttpRequest.BodyPublishers.ofInputStream(() -> new ByteArrayInputStream(content)), content.length);
    }

    private <T> T await(CompletableFuture<T> pending, AtomicLong transferred)
            throws ExecutionException, InterruptedException, TransientException {
        for (long waitedMs = 0; ; ) {
            long allowedMs = timeout.toMillis() + transferred.get() / MIN_BYTES_PER_MS;
            try {
                return pending.get(allowedMs - waitedMs, TimeUnit.MILLISECONDS);
            } catch (TimeoutException e) {
                if (allowedMs == waitedMs) {
                    throw new TransientException("no complete response in " + waitedMs + " ms", e);
                }
                waitedMs = allowedMs;
            }
        }
    }

    private static IOException explained(ExecutionException failure) {
        String reason = "the connection was closed";
        for (Throwable cause = failure.getCause(); cause != null; cause = cause.getCause()) {
            if (cause instanceof CertificateException) {
                return new IOException("the server's certificate is not accepted: " + cause.getMessage(), failure);
            } else if (cause instanceof UnresolvedAddressException) {
                reason = "unknown host";
            } else if (cause.getMessage() != null) {
                reason = cause.getMessage();
            } else if (cause instanceof ConnectException) {
                reason = "connection refused";
            }
        }
        return new TransientException(reason, failure);
    }

    private static final class LimitedBody implements HttpResponse.BodySubscriber<Response> {
        private final CompletableFuture<Response> result;
        private final int status;
        private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        private final int limit;
        private final AtomicLong transferred;
        private Flow.@Nullable Subscription subscription;

        LimitedBody(int status, int limit, AtomicLong transferred, CompletableFuture<Response> result) {
            this.status = status;
            this.limit = status / 100 == 2 ? limit : MAX_ERROR_BYTES;
            this.transferred = transferred;
            this.result = result;
        }

        @Override
        public void onSubscribe(Flow.Subscription source) {
            subscription = source;
            source.request(Long.MAX_VALUE);
        }

        @Override
        public void onNext(List<ByteBuffer> buffers) {
            for (ByteBuffer buffer : buffers) {
                byte[] piece = new byte[Math.min(buffer.remaining(), limit - bytes.size())];
                buffer.get(piece);
                bytes.writeBytes(piece);
                transferred.addAndGet(piece.length);
                if (buffer.hasRemaining()) {
                    onComplete();
                    Objects.requireNonNull(subscription).cancel();
                    return;
                }
            }
        }

        @Override
        public void onError(Throwable failure) {
            result.completeExceptionally(failure);
        }

        @Override
        public void onComplete() {
            result.complete(new Response(status, bytes.toByteArray()));
        }

        @Override
        public CompletionStage<Response> getBody() {
            return result;
        }
    }
}
