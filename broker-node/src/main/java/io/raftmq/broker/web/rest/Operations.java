package io.raftmq.broker.web.rest;

import io.raftmq.broker.web.http.Need;
import java.util.ArrayList;
import java.util.List;

/** Collects the API's operations. The name of each is its OpenAPI operation id. */
final class Operations {

    private final List<Operation> all = new ArrayList<>();

    /** A GET of figures or metadata. */
    Operation observe(String name, String path, String summary) {
        return add(new Operation(name, "GET", path, Need.OBSERVE, summary));
    }

    /** A GET of one group's figures. Any user reaches the handler, so it must ask through the request's own client. */
    Operation observeGroup(String name, String path, String summary) {
        return add(new Operation(name, "GET", path, Need.OBSERVE_GROUP, summary));
    }

    /** A GET of message contents. */
    Operation read(String name, String path, String summary) {
        return add(new Operation(name, "GET", path, Need.READ_BODIES, summary));
    }

    /** Any user with a grant reaches the handler, so it must act through the request's own client. */
    Operation change(String name, String method, String path, String summary) {
        return add(new Operation(name, method, path, Need.CHANGE, summary));
    }

    private Operation add(Operation operation) {
        all.add(operation);
        return operation;
    }

    List<Operation> all() {
        return List.copyOf(all);
    }
}
