package io.raftmq.broker.web.rest;

import io.raftmq.broker.web.http.WebResponse;
import io.raftmq.client.Filter;
import io.raftmq.client.MessageId;
import io.raftmq.client.MessageQuery;
import io.raftmq.client.MessageView;
import io.raftmq.client.RaftMqException;
import io.raftmq.client.ops.LossAudit;
import io.raftmq.client.ops.MessageOps;
import io.raftmq.client.ops.json.JsonType;
import io.raftmq.client.ops.json.LedgerJson;
import io.raftmq.client.ops.json.MessageJson;
import io.raftmq.client.ops.json.PrettyJson;
import io.raftmq.client.ops.json.ResultJson;
import io.raftmq.client.ops.json.Shape;
import io.raftmq.client.ops.json.TraceJson;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Stored messages. Reading them leases nothing. */
final class MessageRoutes {

    private static final String MESSAGE = "/messages/{id}";
    private static final int MAX_PAGE_BYTES = 8 << 20;

    private static final Shape<Found> FOUND = new Shape<Found>()
            .including(Page.shape(MessageJson.MESSAGE), Found::page)
            .with("skipped", JsonType.TEXT.list(), Found::skipped);

    private record Found(Page<MessageView> page, List<String> skipped) {}

    private final Scans scans;

    private record Cursor(MessageId id, Instant storeTime) {

        /** In a partition, pending delayed and half messages come first. */
        boolean precedes(MessageId other) {
            return id.held() == other.held() ? id.offset() < other.offset() : id.held();
        }
    }

    private MessageRoutes(Scans scans) {
        this.scans = scans;
    }

    static void addTo(Operations api, Scans scans) {
        MessageRoutes routes = new MessageRoutes(scans);
        SearchRoutes.addTo(api, scans);
        api.read("queryMessages", "/topics/{topic}/messages", "Finds messages, ordered by partition and offset")
                .with("key", "Only messages with this key")
                .with("uniqueId", "Only messages with this unique id")
                .with("filter", "A tag or SQL filter; not with `key` or `uniqueId`")
                .with("from:time", "Stored at or after this time")
                .with("to:time", "Stored before this time")
                .with("partition:int", "Only this partition")
                .with(Page.PARAMETERS)
                .returns(FOUND, in -> scans.scan(() -> query(in)));
        api.read(
                        "auditTopic",
                        "/topics/{topic}/audit",
                        "Reads a whole topic to check it for lost or duplicated messages")
                .returns(
                        LedgerJson.LOSS_AUDIT,
                        in -> scans.scan(
                                () -> LossAudit.of(in.admin().audit(in.topic()).catchUp(), false)));
        api.read(
                        "getMessageAt",
                        "/topics/{topic}/partitions/{partition}/messages/{offset}",
                        "Shows the message at an offset")
                .returns(MessageJson.MESSAGE, in -> {
                    long offset = in.request().pathNumber("offset", Long.MAX_VALUE);
                    return in.admin()
                            .message(in.partition(), offset)
                            .orElseThrow(() -> MessageOps.missing(in.partition() + " at offset " + offset));
                });
        api.read("getMessage", MESSAGE, "Shows a message").returns(MessageJson.MESSAGE, routes::message);
        api.read("getMessageBody", MESSAGE + "/body", "Returns a message's body, byte for byte")
                .with("pretty:bool", "Indent a JSON body; its numbers and strings stay as they are")
                .responds(null, in -> CompletableFuture.completedFuture(routes.body(in)));
        api.read("traceMessage", MESSAGE + "/trace", "Shows a message's history and its status in each group")
                .returns(TraceJson.TRACE, in -> MessageOps.trace(in.admin(), routes.id(in)));
        api.change(
                        "redeliver",
                        "POST",
                        MESSAGE + "/redeliver",
                        "Redelivers a message to one group; `offered` is false if it was pending anyway")
                .with("!group", "The consumer group")
                .returns(ResultJson.OFFERED, in -> in.admin().redeliver(in.required("group"), routes.id(in)));
    }

    /** Damage must not look like "no such message". */
    private static Found query(Input in) {
        List<RaftMqException> skipped = new ArrayList<>();
        Page<MessageView> page = query(in, skipped);
        if (page.items().isEmpty() && !skipped.isEmpty()) {
            throw skipped.get(0);
        }
        return new Found(
                page,
                skipped.stream()
                        .map(damage -> String.valueOf(damage.getMessage()))
                        .toList());
    }

    private static Page<MessageView> query(Input in, List<RaftMqException> skipped) {
        MessageQuery query = new MessageQuery(
                in.topic(),
                -1,
                in.text("key"),
                in.text("uniqueId"),
                in.time("from"),
                in.time("to"),
                in.optional("filter", Filter::new).orElse(Filter.all()));
        Cursor after = Page.after(in, parts -> new Cursor(MessageId.parse(parts.get(0)), Instant.parse(parts.get(1))))
                .orElse(null);
        int limit = Page.limit(in);
        List<MessageView> found = new ArrayList<>();
        long bytes = 0;
        for (int partition :
                TopicRoutes.partitions(in, after == null ? 0 : after.id().partition())) {
            try (Stream<MessageView> messages = find(in, query.in(partition), after, skipped)) {
                for (Iterator<MessageView> rest = messages.iterator(); rest.hasNext(); ) {
                    MessageView message = rest.next();
                    found.add(message);
                    bytes += message.body().length;
                    if (found.size() > limit || (found.size() > 1 && bytes > MAX_PAGE_BYTES)) {
                        return page(found, found.size() - 1);
                    }
                }
            }
        }
        return page(found, limit);
    }

    private static Stream<MessageView> find(
            Input in, MessageQuery query, @Nullable Cursor after, List<RaftMqException> skipped) {
        if (after == null || after.id().partition() != query.partition()) {
            return MessageOps.find(in.admin(), query, skipped);
        }
        // Store times never decrease within a partition's queue, so the search can resume at the cursor's.
        MessageQuery rest = after.id().held() ? query : query.between(after.storeTime(), query.to());
        return MessageOps.find(in.admin(), rest, skipped).filter(message -> after.precedes(message.id()));
    }

    private static Page<MessageView> page(List<MessageView> found, int count) {
        return Page.first(found, count, last -> Page.key(last.id(), last.storeTime()), List.of());
    }

    private MessageId id(Input in) {
        return scans.messageId(in, in.request().path("id"));
    }

    private MessageView message(Input in) {
        return MessageOps.existing(in.admin(), id(in));
    }

    private WebResponse body(Input in) {
        MessageView message = message(in);
        return in.flag("pretty")
                ? WebResponse.download(message.id() + ".json", PrettyJson.require(message.body()))
                : WebResponse.download(message.id() + ".bin", message.body());
    }
}
