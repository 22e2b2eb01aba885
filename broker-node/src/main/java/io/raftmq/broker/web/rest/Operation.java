package io.raftmq.broker.web.rest;

import io.raftmq.broker.web.http.Need;
import io.raftmq.broker.web.http.WebRequest;
import io.raftmq.broker.web.http.WebResponse;
import io.raftmq.client.ops.Loss;
import io.raftmq.client.ops.json.LossJson;
import io.raftmq.client.ops.json.Shape;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ForkJoinPool;
import org.jspecify.annotations.Nullable;

/** One route with its parameters and response. Mutable until it is registered. */
final class Operation {

    @FunctionalInterface
    interface Handler<T> {
        T handle(Input in) throws Exception;
    }

    /** Futures complete on threads of the client library, which must not encode large responses. */
    private static final Executor ENCODER = ForkJoinPool.commonPool()::execute;

    private final String name;
    private final String method;
    private final String path;
    private final Need need;
    private final String summary;
    private final List<Field> parameters = new ArrayList<>();
    private List<Integer> statuses = List.of(200);
    private boolean rawBody;
    private @Nullable Shape<?> response;
    private @Nullable Handler<Loss> dryRun;
    private @Nullable Handler<CompletableFuture<WebResponse>> handler;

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

    /** For an operation that can delete messages. */
    Operation withDryRun(Handler<Loss> count) {
        dryRun = count;
        return with("dryRun:bool", "Return what would be deleted and which groups would lose it, and change nothing");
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

    <T> void returns(Shape<T> shape, Handler<T> with) {
        responds(shape, in -> CompletableFuture.completedFuture(Output.json(statuses.get(0), shape, with.handle(in))));
    }

    <T> void returnsLater(Shape<T> shape, Handler<CompletableFuture<T>> with) {
        responds(
                shape,
                in -> with.handle(in).thenApplyAsync(value -> Output.json(statuses.get(0), shape, value), ENCODER));
    }

    <T> void returnsPage(Shape<T> item, Handler<Page<T>> with) {
        with(Page.PARAMETERS).returns(Page.shape(item), with);
    }

    /** For a handler that chooses its status, or that returns bytes, which have no shape. */
    void responds(@Nullable Shape<?> shape, Handler<CompletableFuture<WebResponse>> with) {
        response = shape;
        handler = with;
    }

    CompletableFuture<WebResponse> handle(WebRequest request) throws Exception {
        Input in = Input.of(request, this);
        CompletableFuture<WebResponse> result = dryRun != null && in.flag("dryRun")
                ? CompletableFuture.completedFuture(Output.json(200, LossJson.DRY_RUN, dryRun.handle(in)))
                : Objects.requireNonNull(handler).handle(in);
        return in.monthWarning()
                .map(warning -> result.thenApply(done -> done.withHeader("Warning", "299 - \"" + warning + "\"")))
                .orElse(result);
    }

    boolean hasDryRun() {
        return dryRun != null;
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

    @Nullable
    Shape<?> response() {
        return response;
    }
}
