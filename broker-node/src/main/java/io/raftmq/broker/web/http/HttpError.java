package io.raftmq.broker.web.http;

import io.raftmq.broker.api.CallFailedException;
import io.raftmq.client.FailureCode;
import io.raftmq.client.RaftMqException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A request's failure as the client is told it. Under {@code /api}: {@code {"error": {"code", "message", "outcomeUnknown"}}}. */
public final class HttpError extends RuntimeException {
    private static final long serialVersionUID = 1L;
    private static final Logger LOG = LoggerFactory.getLogger(HttpError.class);

    private final int status;
    private final String code;
    private final boolean outcomeUnknown;
    private final transient Map<String, String> headers = new LinkedHashMap<>();

    /** @param code for programs; the name of a {@link FailureCode} where one fits */
    public HttpError(int status, String code, String message) {
        this(status, code, message, false);
    }

    private HttpError(int status, String code, String message, boolean outcomeUnknown) {
        super(message, null, false, false);
        this.status = status;
        this.code = code;
        this.outcomeUnknown = outcomeUnknown;
        if (status == 429 || status == 503) {
            headers.put("Retry-After", "1");
        }
    }

    public static HttpError badRequest(String message) {
        return of(FailureCode.INVALID_ARGUMENT, message, false);
    }

    public static HttpError notFound(String message) {
        return new HttpError(404, "NOT_FOUND", message);
    }

    public static HttpError forbidden(String message) {
        return of(FailureCode.FORBIDDEN, message, false);
    }

    static HttpError unauthenticated(String message) {
        return of(FailureCode.UNAUTHENTICATED, message, false);
    }

    static HttpError stopping() {
        return of(FailureCode.CLOSED, "the node is stopping", true);
    }

    static HttpError busy(String message) {
        return of(FailureCode.BUSY, message, false);
    }

    /**
     * Translates what a handler threw. An {@link IllegalArgumentException}, with which the client library rejects arguments, is a
     * 400. Anything unexpected is logged, and is a 500 without details.
     */
    public static HttpError of(Throwable thrown) {
        if ((thrown instanceof CompletionException || thrown instanceof ExecutionException)
                && thrown.getCause() != null) {
            return of(thrown.getCause());
        }
        String message = String.valueOf(thrown.getMessage());
        if (thrown instanceof HttpError error) {
            return error;
        } else if (thrown instanceof RaftMqException failed) {
            return of(failed.code(), message.replaceFirst("^" + failed.code() + ": ", ""), failed.outcomeUnknown());
        } else if (thrown instanceof CallFailedException failed) {
            return of(FailureCode.valueOf(failed.code().name()), message, failed.outcomeUnknown());
        } else if (thrown instanceof IllegalArgumentException) {
            return badRequest(message);
        } else if (thrown instanceof TimeoutException) {
            return of(FailureCode.TIMED_OUT, "the request did not complete in time", true);
        } else if (thrown instanceof InterruptedException) {
            return stopping();
        }
        LOG.error("http: unexpected error", thrown);
        return of(FailureCode.INTERNAL, "internal error; see the node's log", true);
    }

    private static HttpError of(FailureCode code, String message, boolean outcomeUnknown) {
        return new HttpError(statusOf(code), code.name(), message, outcomeUnknown);
    }

    /** The one mapping from the broker's errors to statuses. What is not listed conflicts with the cluster's state: 409. */
    public static int statusOf(FailureCode code) {
        return switch (code) {
            case MALFORMED, INVALID_ARGUMENT, INVALID_NAME, BAD_FILTER, DELIVERY_TIME_TOO_FAR, CORRUPT_BATCH -> 400;
            case UNAUTHENTICATED -> 401;
            case FORBIDDEN, TLS_REQUIRED -> 403;
            case UNKNOWN_TOPIC,
                    UNKNOWN_PARTITION,
                    UNKNOWN_GROUP,
                    UNKNOWN_NODE,
                    UNKNOWN_USER,
                    UNKNOWN_TRANSACTION,
                    OFFSET_OUT_OF_RANGE -> 404;
            case MESSAGE_GONE -> 410;
            case MESSAGE_TOO_LARGE, FRAME_TOO_LARGE -> 413;
            case QUOTA_EXCEEDED -> 429;
            case INTERNAL, DAMAGED_DATA -> 500;
            case UNKNOWN_API, UNSUPPORTED_VERSION -> 501;
            case BUSY,
                    BUFFER_FULL,
                    NOT_READY,
                    NOT_LEADER,
                    NOT_META_LEADER,
                    CONNECTION_LOST,
                    TLS_FAILED,
                    WRONG_CLUSTER,
                    INTERRUPTED,
                    CLOSED -> 503;
            case TIMED_OUT -> 504;
            case DISK_FULL -> 507;
            default -> 409;
        };
    }

    public int status() {
        return status;
    }

    public String code() {
        return code;
    }

    public String message() {
        return String.valueOf(getMessage());
    }

    /** Whether the request may have taken effect anyway. */
    public boolean outcomeUnknown() {
        return outcomeUnknown;
    }

    HttpError withHeader(String name, String value) {
        headers.put(name, value);
        return this;
    }

    /** As JSON if the target is under {@code /api}, else as plain text. */
    WebResponse toResponse(String target) {
        WebResponse response = isApi(target)
                ? WebResponse.json(Map.of(
                        "error",
                        new TreeMap<String, Object>(
                                Map.of("code", code, "message", message(), "outcomeUnknown", outcomeUnknown))))
                : WebResponse.text(message() + "\n");
        return addHeaders(response.withStatus(status));
    }

    WebResponse addHeaders(WebResponse response) {
        WebResponse result = response;
        for (Map.Entry<String, String> header : headers.entrySet()) {
            result = result.withHeader(header.getKey(), header.getValue());
        }
        return result;
    }

    static boolean isApi(String target) {
        return target.startsWith("/api/") || target.equals("/api");
    }
}
