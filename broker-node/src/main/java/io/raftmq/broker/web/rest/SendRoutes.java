package io.raftmq.broker.web.rest;

import static io.raftmq.client.ops.json.JsonType.BOOL;
import static io.raftmq.client.ops.json.JsonType.ID;
import static io.raftmq.client.ops.json.JsonType.INT;
import static io.raftmq.client.ops.json.JsonType.TEXT;
import static io.raftmq.client.ops.json.JsonType.TIME;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftmq.broker.web.http.HttpError;
import io.raftmq.broker.web.http.WebResponse;
import io.raftmq.client.Message;
import io.raftmq.client.SendReceipt;
import io.raftmq.client.ops.json.Shape;
import io.raftmq.client.wire.text.Durations;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Sending: one JSON message, a batch, or a raw body with parameters. */
final class SendRoutes {

    private static final String MESSAGES = "/topics/{topic}/messages";
    private static final int MAX_BATCH = 1_000;
    private static final List<Field> OPTIONS = List.of(
            Field.of("tag", "The tag"),
            Field.of("uniqueId", "The sender's own id for the message"),
            Field.of("dedupeKey", "Messages with the same dedupe key are stored once; use it to retry safely"),
            Field.of("timerKey", "A delayed message replaces the topic's pending one with the same timer key"),
            Field.of("messageGroup", "The FIFO message group"),
            Field.of("liteTopic", "The lite topic, which is also the message group"),
            Field.of("partitionKey", "Messages with the same partition key go to the same partition"),
            Field.of("partition:int", "The partition"),
            Field.of("priority:int", "0 to 9; higher is delivered first"),
            Field.of("ttl:duration", "The time to live"),
            Field.of("delay:duration", "Deliver after this delay"),
            Field.of("deliverAt:time", "Deliver at this time"),
            Field.of("delayLevel:int", "Deliver after one of RocketMQ's delay levels"));

    static final List<Field> MESSAGE = Stream.concat(
                    Stream.of(
                            Field.of("body", "The body as text; either this or `bodyBase64` is required"),
                            Field.of("bodyBase64", "The body in Base64"),
                            Field.of("keys:[text]", "Keys to find the message by"),
                            Field.of("properties:map", "The properties")),
                    OPTIONS.stream())
            .toList();

    private record Outcome(
            @Nullable SendReceipt receipt, @Nullable HttpError error) {}

    private static final Shape<SendReceipt> SENT = new Shape<SendReceipt>("Sent")
            .with("id", TEXT, SendReceipt::messageId)
            .with("topic", TEXT, SendReceipt::topic)
            .with("partition", INT, SendReceipt::partition)
            .with("offset", ID, SendReceipt::offset)
            .with("storeTime", TIME, SendReceipt::storeTime)
            .with("duplicate", BOOL, SendReceipt::duplicate);

    private static final Shape<Outcome> RESULT = new Shape<Outcome>("SendResult")
            .optional("sent", SENT.type(), Outcome::receipt)
            .optional("error", Output.FAILURE.type(), Outcome::error);

    private static final Shape<List<Outcome>> RESULTS = new Shape<List<Outcome>>()
            .with("failed", INT, all -> errors(all).size())
            .with("results", RESULT.list(), all -> all);

    private SendRoutes() {}

    static void addTo(Operations api) {
        api.change("send", "POST", MESSAGES, "Sends a message")
                .with(MESSAGE)
                .returnsLater(SENT, in -> send(in, fromJson(in)));
        api.change("sendRaw", "POST", MESSAGES + "/raw", "Sends the request's body as a message")
                .withRawBody()
                .with("key:[text]", "A key to find the message by; repeatable")
                .with("property:[text]", "NAME=VALUE; repeatable")
                .with(OPTIONS)
                .returnsLater(SENT, in -> send(in, fromRaw(in)));
        api.change(
                        "sendBatch",
                        "POST",
                        MESSAGES + "/batch",
                        "Sends several messages; not atomic, so 207 reports that some failed")
                .with("!messages:[NewMessage]", "1 to 1,000 messages")
                .status(200, 207)
                .responds(RESULTS, SendRoutes::sendBatch);
    }

    private static CompletableFuture<SendReceipt> send(Input in, Message message) {
        return in.request().client().send(message);
    }

    private static CompletableFuture<WebResponse> sendBatch(Input in) {
        List<CompletableFuture<Outcome>> sends = batch(in).stream()
                .map(message -> CompletableFuture.completedFuture(message)
                        .thenCompose(same -> send(in, same))
                        .handle((receipt, thrown) ->
                                new Outcome(receipt, thrown == null ? null : HttpError.of(thrown))))
                .toList();
        return CompletableFuture.allOf(sends.toArray(CompletableFuture<?>[]::new))
                .thenApply(done ->
                        results(sends.stream().map(CompletableFuture::join).toList()));
    }

    /** Checks all messages before any is sent. */
    private static List<Message> batch(Input in) {
        if (in.json("messages").size() > MAX_BATCH) {
            throw Input.invalid("messages", "may hold at most " + MAX_BATCH + " messages");
        }
        List<Message> messages = new ArrayList<>();
        for (JsonNode item : in.json("messages")) {
            try {
                messages.add(fromJson(Input.of(in.request(), MESSAGE, item)));
            } catch (HttpError | IllegalArgumentException e) {
                throw HttpError.badRequest("messages[" + messages.size() + "]: " + e.getMessage());
            }
        }
        return messages;
    }

    private static WebResponse results(List<Outcome> outcomes) {
        List<HttpError> errors = errors(outcomes);
        if (errors.size() == outcomes.size() && errors.stream().noneMatch(HttpError::outcomeUnknown)) {
            throw errors.get(0);
        }
        return Output.json(errors.isEmpty() ? 200 : 207, RESULTS, outcomes);
    }

    private static List<HttpError> errors(List<Outcome> outcomes) {
        return outcomes.stream().map(Outcome::error).filter(Objects::nonNull).toList();
    }

    private static Message fromJson(Input in) {
        boolean isText = in.json("body").isTextual();
        if (isText == in.json("bodyBase64").isTextual()) {
            throw Input.invalid("body", "or 'bodyBase64' is required, but not both");
        }
        Message.Builder message = options(in);
        message.body(
                isText
                        ? in.json("body").asText().getBytes(StandardCharsets.UTF_8)
                        : in.optional("bodyBase64", text -> Base64.getDecoder().decode(text))
                                .orElse(new byte[0]));
        in.all("keys").forEach(message::key);
        in.map("properties").forEach(message::property);
        return message.build();
    }

    private static Message fromRaw(Input in) {
        Message.Builder message = options(in).body(in.request().body());
        in.all("key").forEach(message::key);
        for (String property : in.all("property")) {
            int equals = property.indexOf('=');
            if (equals < 1) {
                throw Input.invalid("property", "must have the form NAME=VALUE");
            }
            message.property(property.substring(0, equals), property.substring(equals + 1));
        }
        return message.build();
    }

    /** Each setter runs as the parser of its parameter, so only if that is given. */
    private static Message.Builder options(Input in) {
        if (Stream.of("delay", "deliverAt", "delayLevel").filter(in::has).count() > 1) {
            throw Input.invalid("delay", "excludes 'deliverAt' and 'delayLevel'; give only one of the three");
        }
        Message.Builder message = Message.builder(in.topic());
        Map<String, Function<String, Message.Builder>> setters = Map.ofEntries(
                Map.entry("tag", message::tag),
                Map.entry("uniqueId", message::uniqueId),
                Map.entry("dedupeKey", message::dedupeKey),
                Map.entry("timerKey", message::timerKey),
                Map.entry("messageGroup", message::messageGroup),
                Map.entry("liteTopic", message::liteTopic),
                Map.entry("partitionKey", message::partitionKey),
                Map.entry("partition", text -> message.partition(in.integer("partition", 0, 9_999, 0))),
                Map.entry("priority", text -> message.priority(in.integer("priority", 0, 9, 0))),
                Map.entry("ttl", text -> message.timeToLive(Durations.parse(text))),
                Map.entry("delay", text -> message.delay(Durations.parse(text))),
                Map.entry("deliverAt", text -> message.deliverAt(Input.parseTime(text))),
                Map.entry("delayLevel", text -> message.delayLevel(in.integer("delayLevel", 0, Integer.MAX_VALUE, 0))));
        setters.forEach(in::optional);
        return message;
    }
}
