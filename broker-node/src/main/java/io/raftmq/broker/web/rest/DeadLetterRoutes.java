package io.raftmq.broker.web.rest;

import io.raftmq.broker.web.http.HttpError;
import io.raftmq.client.DeadLetter;
import io.raftmq.client.DeadLetterFilter;
import io.raftmq.client.DeadLetterPage;
import io.raftmq.client.MessageId;
import io.raftmq.client.TopicPartition;
import io.raftmq.client.ops.Losses;
import io.raftmq.client.ops.MessageOps;
import io.raftmq.client.ops.json.JsonType;
import io.raftmq.client.ops.json.MessageJson;
import io.raftmq.client.ops.json.ResultJson;
import io.raftmq.client.ops.json.Shape;
import io.raftmq.client.wire.text.Times;
import java.util.List;

/** A group's dead letters. */
final class DeadLetterRoutes {

    private static final String LETTERS = GroupRoutes.GROUP + "/dead-letters";
    private static final Field TOPIC = Field.of("topic", "Only this topic; default: the group's topics");
    private static final List<Field> FILTER = List.of(
            TOPIC,
            Field.of("id", "Only the message with this id"),
            Field.of("key", "Only messages with this key"),
            Field.of("tag", "Only messages with this tag"),
            Field.of("from:time", "Dead-lettered at or after this time"),
            Field.of("until:time", "Dead-lettered before this time"));
    private static final List<Field> ALL =
            List.of(Field.of("all:bool", "Select all; required if nothing else selects"));

    private static final Shape<DeadLetter> DETAILS = MessageJson.DEAD_LETTER
            .named("DeadLetterDetails")
            .with("message", MessageJson.MESSAGE.type().orNull(), DeadLetter::message);

    private static final Shape<Listing> LISTING = new Shape<Listing>()
            .including(Page.shape(MessageJson.DEAD_LETTER), Listing::page)
            .with("pending", JsonType.INT, Listing::pending)
            .with("unreadable", JsonType.INT, Listing::unreadable);

    private record Listing(Page<DeadLetter> page, long pending, long unreadable) {}

    private DeadLetterRoutes() {}

    static void addTo(Operations api, Scans scans) {
        api.read("listDeadLetters", LETTERS, "Lists dead letters by partition, oldest first")
                .with(FILTER)
                .with(Page.PARAMETERS)
                .returns(LISTING, in -> list(in, scans));
        api.read("getDeadLetter", LETTERS + "/{id}", "Shows a dead letter and its message")
                .with(List.of(TOPIC))
                .returns(DETAILS, in -> show(in, scans));
        api.change("resendDeadLetters", "POST", LETTERS + "/resend", "Redelivers dead letters to their group")
                .with(FILTER)
                .with(ALL)
                .returns(ResultJson.RESENT, in -> in.admin().resendDeadLetters(in.group(), selection(in, scans)));
        api.change("deleteDeadLetters", "DELETE", LETTERS, "Deletes dead letters")
                .with(FILTER)
                .with(ALL)
                .withDryRun(in -> Losses.ofDeletingLetters(in.admin(), in.group(), List.of(toDelete(in, scans))))
                .returns(ResultJson.DELETED_COUNT, in -> in.admin().deleteDeadLetters(in.group(), toDelete(in, scans)));
    }

    private static Listing list(Input in, Scans scans) {
        DeadLetterPage.Position after = Page.after(
                        in,
                        parts -> new DeadLetterPage.Position(
                                new TopicPartition(parts.get(0), Integer.parseInt(parts.get(1))),
                                Long.parseLong(parts.get(2))))
                .orElse(null);
        DeadLetterPage page = in.admin().deadLetters(in.group(), filter(in, scans), after, Page.limit(in));
        DeadLetterPage.Position next = page.next();
        Page<DeadLetter> items = new Page<>(
                page.letters(),
                next == null
                        ? null
                        : Page.key(next.partition().topic(), next.partition().partition(), next.number()),
                List.of());
        return new Listing(items, page.pending(), page.unreadable());
    }

    private static DeadLetter show(Input in, Scans scans) {
        MessageId id = scans.letterId(in, in.request().path("id"));
        return MessageOps.deadLetter(in.admin(), in.group(), in.text("topic"), id)
                .orElseThrow(() -> HttpError.notFound("group " + in.group() + " has no dead letter for message " + id));
    }

    private static DeadLetterFilter toDelete(Input in, Scans scans) {
        in.all("until").forEach(Times::requireNoMonths);
        return selection(in, scans);
    }

    private static DeadLetterFilter selection(Input in, Scans scans) {
        DeadLetterFilter filter = filter(in, scans);
        if (!MessageOps.isExplicit(filter, in.flag("all"))) {
            throw Input.invalid("all", "must be true, unless a parameter such as 'id' or 'key' selects dead letters");
        }
        return filter;
    }

    private static DeadLetterFilter filter(Input in, Scans scans) {
        return new DeadLetterFilter(
                in.text("topic"),
                in.optional("id", id -> scans.letterId(in, id)).orElse(null),
                in.text("key"),
                in.text("tag"),
                in.time("from"),
                in.time("until"));
    }
}
