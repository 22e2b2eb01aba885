package io.raftmq.broker.web.console.groups;

import static io.raftmq.broker.web.console.view.Cell.count;
import static io.raftmq.broker.web.console.view.Cell.label;

import io.raftmq.broker.api.CallFailedException;
import io.raftmq.broker.api.Request;
import io.raftmq.broker.web.console.site.Action;
import io.raftmq.broker.web.console.site.Inputs;
import io.raftmq.broker.web.console.site.Outcome;
import io.raftmq.broker.web.console.site.Site;
import io.raftmq.broker.web.console.view.Cell;
import io.raftmq.broker.web.console.view.Field;
import io.raftmq.broker.web.console.view.Links;
import io.raftmq.broker.web.http.Params;
import io.raftmq.broker.web.http.WebRequest;
import io.raftmq.client.Admin;
import io.raftmq.client.DeadLetter;
import io.raftmq.client.DeadLetterFilter;
import io.raftmq.client.DeadLetterPage;
import io.raftmq.client.FailureCode;
import io.raftmq.client.MessageId;
import io.raftmq.client.RaftMqException;
import io.raftmq.client.TopicPartition;
import io.raftmq.client.ops.Losses;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.TakeDeadLettersRequest;
import io.raftmq.client.wire.proto.TakeDeadLettersResponse;
import io.raftmq.client.wire.text.Times;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Resending and deleting dead letters: the selected ones or, without a selection, all that match the filter. */
public final class DeadLetterActions {
    private static final int MAX_RATE = 500;
    static final List<Field> FILTERS = List.of(
            Field.line("topic", "col.topic", ""),
            Field.line("key", "col.key", ""),
            Field.line("tag", "col.tag", ""),
            Field.line("from", "col.from", "-1h"),
            Field.line("until", "col.until", "2026-01-31 12:00"));

    private static final Field[] SELECTION = Stream.concat(
                    Stream.of(
                            Field.subject("group", "col.group"),
                            Field.line("id", "dead.selected", "").as(Field.Input.FIXED)),
                    FILTERS.stream().map(field -> field.as(Field.Input.FIXED)))
            .toArray(Field[]::new);

    static final Action RESEND = new Action(
                    "dead-letters-resend",
                    "action.resend",
                    "action.resendHelp",
                    "dlq resend",
                    DeadLetterActions::resend)
            .with(SELECTION)
            .with(Field.line("rate", "field.resendRate", "").withOption(""))
            .adding(DeadLetterActions::all)
            .forGrantees();

    static final Action DELETE = new Action(
                    "dead-letters-delete",
                    "action.delete",
                    "action.deleteLettersHelp",
                    "dlq delete",
                    (request, form) -> {
                        long deleted = toDelete(request, form).stream()
                                .mapToLong(each -> request.admin().deleteDeadLetters(form.text("group"), each))
                                .sum();
                        return new Outcome(
                                label("done.lettersDeleted", count(deleted)), Links.deadLetters(form.text("group")));
                    })
            .with(SELECTION)
            .adding(DeadLetterActions::all)
            .deleting(
                    "group",
                    (request, form) ->
                            Losses.ofDeletingLetters(request.admin(), form.text("group"), toDelete(request, form)))
            .irreversible()
            .forGrantees();

    private DeadLetterActions() {}

    public static void addTo(Site site) {
        site.actions(RESEND, DELETE);
    }

    static DeadLetterFilter filter(WebRequest request, Params form) {
        return new DeadLetterFilter(
                form.optional("topic").orElse(null),
                null,
                form.optional("key").orElse(null),
                form.optional("tag").orElse(null),
                Inputs.instant(request, form, "from"),
                Inputs.instant(request, form, "until"));
    }

    private static List<DeadLetterFilter> toDelete(WebRequest request, Params form) {
        form.all("until").forEach(Times::requireNoMonths);
        return selections(filter(request, form), form.all("id")).toList();
    }

    private static List<String> all(Params form) {
        return form.all("id").isEmpty()
                        && FILTERS.stream()
                                .allMatch(field -> field.valueIn(form).isEmpty())
                ? List.of("--all")
                : List.of();
    }

    private static Stream<DeadLetterFilter> selections(DeadLetterFilter filter, List<String> ids) {
        return ids.isEmpty()
                ? Stream.of(filter)
                : ids.stream().map(id -> filter.withMessageId(MessageId.parse(id))).toList().stream();
    }

    /**
     * With a rate, one request resends one second's share, and the browser asks for the next. The end of the time range is fixed at
     * the first, so that messages which fail again are not resent forever.
     */
    private static Outcome resend(WebRequest request, Params form) throws Exception {
        Admin admin = request.admin();
        String group = form.text("group");
        DeadLetterFilter filter = filter(request, form);
        List<String> ids = form.all("id");
        int rate = form.integer("rate", 1, MAX_RATE, 0);
        String repeat = "";
        List<String> rest = List.of();
        long resent = form.number("resent", 0, Long.MAX_VALUE / 2, 0);
        if (rate == 0) {
            resent += selections(filter, ids)
                    .mapToLong(each -> admin.resendDeadLetters(group, each))
                    .sum();
        } else {
            Instant until = Objects.requireNonNullElseGet(filter.until(), Instant::now);

            boolean more;
            if (ids.isEmpty()) {
                DeadLetterPage page = admin.deadLetters(group, filter.withUntil(until), null, rate);
                resent += resendListed(request, group, page.letters());
                more = page.next() != null;
                if (!more && page.unreadable() > 0) {
                    throw new RaftMqException(
                            FailureCode.DAMAGED_DATA,
                            false,
                            false,
                            "resent " + resent + "; " + page.unreadable()
                                    + " were left because their key or tag is in a damaged archived object");
                }
            } else {
                int share = Math.min(rate, ids.size());
                resent += selections(filter, ids.subList(0, share))
                        .mapToLong(each -> admin.resendDeadLetters(group, each))
                        .sum();
                rest = ids.subList(share, ids.size());
                more = !rest.isEmpty();
            }
            if (more) {
                repeat = Links.changed(
                        "", form, Map.of("id", "", "until", until.toString(), "resent", Long.toString(resent)));
                for (String id : rest) {
                    repeat = Links.with(repeat, "id", id);
                }
            }
        }
        Cell message = label(repeat.isEmpty() ? "done.resent" : "done.resending", count(resent));
        return new Outcome(message, Links.deadLetters(group), List.of(), repeat.replaceFirst("^\\?", ""));
    }

    /** By number, with one request for each partition: a resend by id searches the partition's dead letters each time. */
    private static long resendListed(WebRequest request, String group, List<DeadLetter> letters) throws Exception {
        Map<TopicPartition, TakeDeadLettersRequest.Builder> requests = new LinkedHashMap<>();
        for (DeadLetter letter : letters) {
            MessageId id = letter.messageId();
            requests.computeIfAbsent(
                            new TopicPartition(letter.topic(), id.partition()),
                            absent -> TakeDeadLettersRequest.newBuilder()
                                    .setGroup(group)
                                    .setTopicUid(id.topicUid())
                                    .setPartition(id.partition()))
                    .addNumbers(letter.number());
        }
        long resent = 0;
        for (TakeDeadLettersRequest.Builder take : requests.values()) {
            try {
                while (take.getNumbersCount() > 0) {
                    TakeDeadLettersResponse response = request.client()
                            .call(Request.of(ApiKey.RESEND_DEAD_LETTERS, take.build()))
                            .get(30, TimeUnit.SECONDS)
                            .header();
                    resent += response.getTaken();
                    take.clearNumbers().addAllNumbers(response.getLeftList());
                }
            } catch (ExecutionException e) {
                if (!(e.getCause() instanceof CallFailedException failed) || failed.code() != ErrorCode.BUSY) {
                    throw e;
                }
                resent += resendPatiently(request.admin(), take, letters);
            }
        }
        return resent;
    }

    /** The client library retries while the partition is busy. */
    private static long resendPatiently(Admin admin, TakeDeadLettersRequest.Builder take, List<DeadLetter> letters) {
        return letters.stream()
                .filter(letter -> letter.messageId().topicUid() == take.getTopicUid()
                        && letter.messageId().partition() == take.getPartition()
                        && take.getNumbersList().contains(letter.number()))
                .mapToLong(letter -> admin.resendDeadLetters(
                        letter.group(),
                        DeadLetterFilter.all().withTopic(letter.topic()).withMessageId(letter.messageId())))
                .sum();
    }
}
