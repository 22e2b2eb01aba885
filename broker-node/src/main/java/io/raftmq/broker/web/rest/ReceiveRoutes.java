package io.raftmq.broker.web.rest;

import static io.raftmq.client.ops.json.JsonType.INT;
import static io.raftmq.client.ops.json.JsonType.TEXT;

import io.raftmq.broker.web.inprocess.Receipt;
import io.raftmq.client.FailureCode;
import io.raftmq.client.Filter;
import io.raftmq.client.MessageView;
import io.raftmq.client.SimpleConsumerOptions;
import io.raftmq.client.StartFrom;
import io.raftmq.client.ops.TopicOps;
import io.raftmq.client.ops.json.MessageJson;
import io.raftmq.client.ops.json.Shape;
import io.raftmq.client.wire.SystemTopic;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/** Receiving under leases, with long polling. */
final class ReceiveRoutes {

    private static final int MAX_MESSAGES = 1_000;
    private static final Duration MAX_LEASE = Duration.ofHours(12);
    private static final List<Field> RECEIPT = List.of(Field.of("!receipt", "The receipt that came with the message"));
    private static final List<Field> LEASE =
            List.of(Field.of("lease:duration", "The lease duration from now, 1s to 12h; default 30s"));

    private static final Shape<MessageView> DELIVERY =
            MessageJson.MESSAGE.named("Delivery").with("receipt", TEXT, Receipt::of);

    private static final Shape<List<MessageView>> RECEIVED =
            new Shape<List<MessageView>>().with("messages", DELIVERY.list(), messages -> messages);

    private ReceiveRoutes() {}

    static void addTo(Operations api) {
        api.change(
                        "receive",
                        "POST",
                        GroupRoutes.GROUP + "/receive",
                        "Leases messages as a member of a shared group, waiting for the first")
                .with("topic", "The topic; either this or `subscriptions` is required")
                .with("filter", "A tag filter (`a || b`) or SQL filter (`sql: ...`) for `topic`")
                .with("subscriptions:map", "The filter of each of several topics; `*` passes all messages")
                .with("from", "Where a new group starts: `earliest` (the default), `latest` or a time")
                .with("max:int", "The maximum number of messages, 1 to 1,000; default 1")
                .with("wait:duration", "How long to wait for a message, up to 1m; default 5s")
                .with(LEASE)
                .returnsLater(RECEIVED, ReceiveRoutes::receive);
        api.change(
                        "ack",
                        "POST",
                        GroupRoutes.GROUP + "/ack",
                        "Acknowledges messages; all are attempted, and a failure is reported")
                .with("!receipts:[text]", "1 to 1,000 receipts")
                .returnsLater(Shape.of("acked", INT), ReceiveRoutes::ack);
        api.change(
                        "retry",
                        "POST",
                        GroupRoutes.GROUP + "/retry",
                        "Fails this attempt, so that the message is redelivered")
                .with(RECEIPT)
                .with("delay:duration", "Up to 12h; default: the group's retry backoff")
                .returnsLater(
                        Shape.of("retried", INT),
                        in -> in.request()
                                .client()
                                .retry(
                                        in.group(),
                                        receipt(in),
                                        in.has("delay")
                                                ? in.duration("delay", Duration.ZERO, MAX_LEASE, Duration.ZERO)
                                                : null)
                                .thenApply(done -> 1));
        api.change(
                        "renew",
                        "POST",
                        GroupRoutes.GROUP + "/renew",
                        "Extends a lease, and returns the receipt to use from now on")
                .with(RECEIPT)
                .with(LEASE)
                .returnsLater(
                        Shape.of("receipt", TEXT),
                        in -> in.request()
                                .client()
                                .renew(in.group(), receipt(in), lease(in))
                                .thenApply(Object::toString));
        api.change("reject", "POST", GroupRoutes.GROUP + "/reject", "Moves a message to the group's dead letters")
                .with(RECEIPT)
                .with("note", "A description of the problem, at most 1 KiB")
                .returnsLater(
                        Shape.of("rejected", INT),
                        in -> in.request()
                                .client()
                                .reject(in.group(), receipt(in), note(in))
                                .thenApply(done -> 1));
    }

    private static CompletableFuture<List<MessageView>> receive(Input in) {
        Map<String, String> subscriptions = in.map("subscriptions");
        if (in.has("topic") != subscriptions.isEmpty() || (in.has("filter") && !in.has("topic"))) {
            throw Input.invalid("topic", "with an optional 'filter', or else 'subscriptions', is required");
        }
        SimpleConsumerOptions.Builder options = SimpleConsumerOptions.builder(in.group())
                .startFrom(in.optional("from", Input::parsePosition).orElse(StartFrom.earliest()));
        subscriptions.forEach(options::subscribe);
        if (in.has("topic")) {
            options.subscribe(
                    in.required("topic"), in.optional("filter", Filter::new).orElse(Filter.all()));
        }
        Duration wait = in.duration("wait", Duration.ZERO, Duration.ofMinutes(1), Duration.ofSeconds(5));
        int max = in.integer("max", 1, MAX_MESSAGES, 1);
        Duration lease = lease(in);
        SimpleConsumerOptions member = options.build();
        (in.has("topic") ? List.of(in.required("topic")) : subscriptions.keySet())
                .forEach(name -> requireKnown(in, name));
        return in.request().client().receive(member, max, lease, wait);
    }

    /** A receive sets the group's subscriptions, so a misspelled name must not get that far. */
    private static void requireKnown(Input in, String name) {
        if (!SystemTopic.DLQ.matches(name)) {
            TopicOps.existing(in.admin(), name);
        } else {
            String owner = SystemTopic.DLQ.group(name);
            if (in.admin().describeGroup(owner).isEmpty()) {
                throw Output.unknown(FailureCode.UNKNOWN_GROUP, "consumer group " + owner);
            }
        }
    }

    private static CompletableFuture<Number> ack(Input in) {
        List<String> texts = in.all("receipts");
        if (texts.size() > MAX_MESSAGES) {
            throw Input.invalid("receipts", "may hold at most " + MAX_MESSAGES + " receipts");
        }
        List<Receipt> receipts;
        try {
            receipts = texts.stream().map(Receipt::parse).distinct().toList();
        } catch (IllegalArgumentException e) {
            throw Input.invalid("receipts", "is invalid: " + e.getMessage());
        }
        return in.request()
                .client()
                .ack(in.group(), receipts.toArray(Receipt[]::new))
                .thenApply(done -> receipts.size());
    }

    private static Receipt receipt(Input in) {
        return in.required("receipt", Receipt::parse);
    }

    private static Duration lease(Input in) {
        return in.duration("lease", Duration.ofSeconds(1), MAX_LEASE, Duration.ofSeconds(30));
    }

    private static String note(Input in) {
        String note = Objects.requireNonNullElse(in.text("note"), "");
        if (note.getBytes(StandardCharsets.UTF_8).length > 1_024) {
            throw Input.invalid("note", "may be at most 1 KiB");
        }
        return note;
    }
}
