package io.raftmq.broker.web.rest;

import static io.raftmq.client.ops.json.JsonType.BOOL;
import static io.raftmq.client.ops.json.JsonType.TEXT;

import io.raftmq.broker.web.http.HttpError;
import io.raftmq.broker.web.http.WebResponse;
import io.raftmq.client.FailureCode;
import io.raftmq.client.ops.json.Shape;

/** What the responses of all routes share. */
final class Output {

    static final Shape<HttpError> FAILURE = new Shape<HttpError>("Failure")
            .with("code", TEXT, HttpError::code)
            .with("message", TEXT, HttpError::message)
            .with("outcomeUnknown", BOOL, HttpError::outcomeUnknown);

    static final Shape<HttpError> ERROR = Shape.of("error", FAILURE.type()).named("Error");

    private Output() {}

    static <T> WebResponse json(int status, Shape<T> shape, T value) {
        return WebResponse.json(shape.httpJson(value)).withStatus(status);
    }

    static HttpError unknown(FailureCode code, String what) {
        return new HttpError(404, code.name(), "there is no " + what);
    }
}
