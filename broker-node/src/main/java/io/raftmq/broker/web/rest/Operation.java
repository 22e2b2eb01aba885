package io.raftmq.broker.web.rest;

import io.raftmq.broker.web.http.Need;
import io.raftmq.broker.web.http.WebRequest;
import io.raftmq.broker.web.http.WebResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ForkJoinPool;
import org.jspecify.annotations.Nullable;

/** One route with its parameters and response. Mutable until it is registered. */
final class Operation {

    /** Returns a value for {@link Output#json}, a {@link WebResponse}, or a future of either. */
    @FunctionalInterface
    interface Handler {
        Object handle(Input in) throws Exception;
    }

    /** The response type of an operation that returns a message's body. */
    static final String BYTES = "Bytes";

    /** Futures complete on threads of the client library, which must not encode large responses. */
    static final Executor ENCODER = ForkJoinPool.commonPool()::execute;

    private final String name;
    private final String method;
    private final String path;
    private final Need need;
    private final String summary;
    private final List<Field> parameters = new ArrayList<>();
    private List<Integer> statuses = List.of(200);
    private boolean rawBody;
    private String response = "";
    private @Nullable Handler handler;

    Operation(String name, String method, String path, Need need, String summary) {
        this.name = name;
        this.method = method;
        this.path = path;
        this.need = need;
        this.summary = summary;
    }

    /** Adds a parameter, written as for {@link Field#of}. */
    Operation with(String declaration, String description) {
        return with(List.of(Field.of(declaration, description)));
    }

    Operation with(List<Field> fields) {
        parameters.addAll(fields);
        return this;
    }

    /** The body is not parsed, and the parameters are in the query. */
    Operation withRawBody() {
        rawBody = true;
        return this;
    }

    /** The statuses of success; the first is the default. */
    Operation status(Integer... codes) {
        statuses = List.of(codes);
        return this;
    }

    /** @param type a type or a list of keys, in the notation of {@link Schemas} */
    void returns(String type, Handler with) {
        response = type;
        handler = with;
    }

    /** For a handler that returns a {@link Page}. */
    void returnsPage(String itemType, Handler with) {
        with(Page.PARAMETERS).returns("items:[" + itemType + "] next:text? missingNodes:[int]", with);
    }

    CompletableFuture<WebResponse> handle(WebRequest request) throws Exception {
        Object result = Objects.requireNonNull(handler).handle(Input.of(request, this));
        return result instanceof CompletableFuture<?> pending
                ? pending.thenApplyAsync(this::respond, ENCODER)
                : CompletableFuture.completedFuture(respond(result));
    }

    private WebResponse respond(Object result) {
        return result instanceof WebResponse ready ? ready : Output.json(result).withStatus(statuses.get(0));
    }

    boolean hasJsonBody() {
        return !rawBody && !method.equals("GET") && !method.equals("DELETE");
    }

    boolean hasRawBody() {
        return rawBody;
    }

    String name() {
        return name;
    }

    String method() {
        return method;
    }

    String path() {
        return path;
    }

    Need need() {
        return need;
    }

    String summary() {
        return summary;
    }

    List<Field> parameters() {
        return parameters;
    }

    List<Integer> statuses() {
        return statuses;
    }

    String response() {
        return response;
    }
}
