package io.raftmq.client.ops.search;

import io.raftmq.client.Admin;
import io.raftmq.client.DeadLetter;
import io.raftmq.client.DeadLetterFilter;
import io.raftmq.client.DeadLetterPage;
import io.raftmq.client.FailureCode;
import io.raftmq.client.Filter;
import io.raftmq.client.MessageId;
import io.raftmq.client.MessageView;
import io.raftmq.client.RaftMqException;
import io.raftmq.client.ops.MessageOps;
import io.raftmq.client.wire.SystemTopic;
import io.raftmq.client.wire.ids.MessageIds;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;

/** Lets the operations on one message take the ids of RocketMQ's clients too. */
public final class IdResolver {
    private static final int MAX_MATCHES = 1_000;
    private static final int MAX_NAMED = 5;
    private static final int LETTERS_PER_PAGE = 500;

    private IdResolver() {}

    /** Whether {@link #resolve} would search the cluster. */
    public static boolean needsSearch(String id) {
        return PrintedIds.isRocketMq(MessageOps.trim(id));
    }

    /** @throws IllegalArgumentException if it is not an id */
    public static void check(String id) {
        if (!needsSearch(id)) {
            MessageId.parse(MessageOps.trim(id));
        }
    }

    /** As {@link #resolve}, for a group's dead letter. A letter outlives its message's index entry, so the letters themselves are searched last. */
    public static MessageId resolveLetter(Admin admin, String group, String id) {
        if (!needsSearch(id)) {
            return resolve(admin, id);
        }
        MessageId indexed;
        try {
            indexed = resolve(admin, id);
        } catch (IllegalArgumentException | RaftMqException notIndexed) {
            return searchLetters(admin, group, id).orElseThrow(() -> notIndexed);
        }
        return MessageOps.deadLetter(admin, group, null, indexed).isPresent()
                ? indexed
                : searchLetters(admin, group, id).orElse(indexed);
    }

    private static Optional<MessageId> searchLetters(Admin admin, String group, String id) {
        Set<MessageId> matches = new LinkedHashSet<>();
        String wanted = MessageOps.trim(id);
        DeadLetterPage.Position next = null;
        do {
            DeadLetterPage page = admin.deadLetters(group, DeadLetterFilter.all(), next, LETTERS_PER_PAGE);
            page.letters().stream()
                    .filter(letter -> wanted.equalsIgnoreCase(printedId(letter)))
                    .forEach(letter -> matches.add(letter.messageId()));
            if (matches.size() > 1) {
                throw ambiguous(id, List.copyOf(matches));
            }
            next = page.next();
        } while (next != null);
        return matches.stream().findFirst();
    }

    private static String printedId(DeadLetter letter) {
        MessageView message = letter.message();
        String own = message == null ? null : message.uniqueId();
        MessageId place = letter.messageId();
        return own != null ? own : MessageIds.ofPlace(place.topicUid(), place.partition(), place.offset());
    }

    /**
     * The one message that has this id. Copies in retry and dead-letter topics count only if the original is gone.
     *
     * @throws IllegalArgumentException if it is not an id, or several messages have it
     */
    public static MessageId resolve(Admin admin, String id) {
        if (!needsSearch(id)) {
            return MessageId.parse(MessageOps.trim(id));
        }
        SearchRun run = new SearchRun(
                admin, new SearchCriteria(null, null, id, null, null, Filter.all(), null, null, null), null);
        List<MessageId> originals = new ArrayList<>();
        List<MessageId> copies = new ArrayList<>();
        List<String> warnings = new ArrayList<>();
        BooleanSupplier enough = () -> originals.size() + copies.size() >= MAX_MATCHES;
        SearchProgress progress;
        do {
            progress = run.step(
                    match -> (SystemTopic.holdsCopies(match.topic()) ? copies : originals).add(match.id()), enough);
            warnings.addAll(progress.warnings());
        } while (progress.next() != null && !enough.getAsBoolean());
        List<MessageId> matches = originals.isEmpty() && progress.complete() ? copies : originals;
        if (matches.size() > 1) {
            throw ambiguous(id, matches);
        } else if (matches.size() == 1) {
            return matches.get(0);
        } else if (warnings.isEmpty()) {
            throw MessageOps.missing(id);
        }
        FailureCode code = Objects.requireNonNullElse(run.skipCause(), FailureCode.OFFSET_OUT_OF_RANGE);
        throw new RaftMqException(code, false, false, id + " was not found: " + warnings.get(warnings.size() - 1));
    }

    private static IllegalArgumentException ambiguous(String id, List<MessageId> matches) {
        return new IllegalArgumentException("several messages have the id " + id + "; choose one, such as "
                + matches.subList(0, Math.min(MAX_NAMED, matches.size())));
    }
}
