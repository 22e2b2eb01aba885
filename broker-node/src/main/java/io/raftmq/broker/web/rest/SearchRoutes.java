package io.raftmq.broker.web.rest;

import io.raftmq.client.Filter;
import io.raftmq.client.MessageView;
import io.raftmq.client.consumer.StoredBatches;
import io.raftmq.client.ops.json.MessageJson;
import io.raftmq.client.ops.json.SearchJson;
import io.raftmq.client.ops.json.Shape;
import io.raftmq.client.ops.search.SearchCriteria;
import io.raftmq.client.ops.search.SearchCursor;
import io.raftmq.client.ops.search.SearchProgress;
import io.raftmq.client.ops.search.SearchRun;
import java.util.ArrayList;
import java.util.List;

/** One step of a search per request. */
final class SearchRoutes {
    /** A step ends with the match that reaches this size. */
    private static final int PAGE_BYTES = 4 << 20;

    private record Step(List<MessageView> items, SearchProgress progress) {}

    private static final Shape<Step> STEP = new Shape<Step>()
            .with("items", MessageJson.MESSAGE.list(), Step::items)
            .including(SearchJson.PROGRESS, Step::progress);

    private SearchRoutes() {}

    static void addTo(Operations api, Scans scans) {
        api.read(
                        "searchMessages",
                        "/messages",
                        "Runs one step of a search; repeat it until `next` is null, then check `complete`")
                .with("topic", "Only this topic; default: all")
                .with("id", "A message id or unique id, or a RocketMQ client's msgId, offsetMsgId or transaction id")
                .with("key", "Only messages with this key")
                .with("bodyContains", "Only messages whose body contains this text; case matters")
                .with("filter", "A tag or SQL filter; not with `id` or `key`")
                .with("from:time", "Stored at or after this time")
                .with("to:time", "Stored before this time")
                .with("partition:int", "Only this partition")
                .with("offset:id", "Start at this offset in each partition")
                .with(Page.PARAMETERS)
                .returns(STEP, in -> scans.scan(() -> step(in)));
    }

    private static Step step(Input in) {
        SearchCursor after = in.optional("after", SearchCursor::parse).orElse(null);
        SearchCriteria criteria = new SearchCriteria(
                in.text("topic"),
                in.integer("partition", 0, 9_999),
                in.text("id"),
                in.text("key"),
                in.text("bodyContains"),
                in.optional("filter", Filter::new).orElse(Filter.all()),
                in.time("from"),
                in.time("to"),
                in.has("offset") ? in.request().query().number("offset", 0, Long.MAX_VALUE) : null);
        int limit = Page.limit(in);
        List<MessageView> items = new ArrayList<>();
        long[] bytes = {0};
        SearchProgress progress = new SearchRun(in.admin(), criteria, after)
                .step(
                        match -> {
                            items.add(match);
                            bytes[0] += StoredBatches.bytes(match);
                        },
                        () -> items.size() >= limit || bytes[0] >= PAGE_BYTES);
        return new Step(items, progress);
    }
}
