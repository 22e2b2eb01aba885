package io.raftmq.client.ops.search;

import io.raftmq.client.Admin;
import io.raftmq.client.FailureCode;
import io.raftmq.client.MessageId;
import io.raftmq.client.MessageTrace;
import io.raftmq.client.MessageView;
import io.raftmq.client.RaftMqException;
import io.raftmq.client.StartFrom;
import io.raftmq.client.admin.ClusterAdmin;
import io.raftmq.client.admin.MessageSearch;
import io.raftmq.client.admin.MessageSearch.Position;
import io.raftmq.client.ops.Syntax;
import io.raftmq.client.ops.search.PrintedIds.Place;
import io.raftmq.client.ops.search.SearchPlan.Lookup;
import io.raftmq.client.wire.ids.OffsetId;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Runs a search in bounded steps, as the admin's user. It keeps no matches, and leaves no state in the cluster. Not thread-safe. */
public final class SearchRun {
    private static final int STEP_BYTES = 64 << 20;
    private static final int STEP_MESSAGES = 250_000;
    private static final int STEP_PAGES = 500;
    private static final Duration STEP_TIME = Duration.ofSeconds(10);
    private static final int MAX_WARNINGS = 10;
    /** Failures of the search as a whole, or that a retry cures. After any other, it continues with the next partition. */
    private static final Set<FailureCode> FATAL = Set.of(
            FailureCode.BAD_FILTER,
            FailureCode.INVALID_ARGUMENT,
            FailureCode.UNKNOWN_PARTITION,
            FailureCode.UNAUTHENTICATED,
            FailureCode.CLOSED,
            FailureCode.INTERRUPTED,
            FailureCode.BUSY,
            FailureCode.QUOTA_EXCEEDED);

    private final ClusterAdmin admin;
    private final SearchCriteria criteria;
    private final @Nullable SearchCursor resumed;
    private final @Nullable BodyText bodyText;
    private final List<Lookup> lookups;
    /** The searches of the current lookup and of those that follow it. */
    private final Queue<MessageSearch> started = new ArrayDeque<>();

    private final List<String> warnings = new ArrayList<>();
    private int current;
    private long scanned;
    private long found;
    private long skipped;
    private @Nullable FailureCode skipCause;

    /** @param after where an earlier run with the same criteria stopped, or null */
    public SearchRun(Admin admin, SearchCriteria criteria, @Nullable SearchCursor after) {
        if (after != null && after.fingerprint() != criteria.fingerprint()) {
            throw new IllegalArgumentException("the cursor belongs to a search with other criteria");
        }
        this.admin = (ClusterAdmin) admin;
        this.criteria = after == null ? criteria : criteria.between(after.from(), after.to());
        resumed = after;
        String body = criteria.body();
        bodyText = body == null ? null : new BodyText(body);
        lookups = SearchPlan.of(this.admin, this.criteria);
        if (after != null) {
            current = (int) lookups.stream()
                    .filter(lookup -> lookup.compareWith(after) < 0)
                    .count();
            scanned = after.scanned();
            found = after.found();
            skipped = after.skipped();
        }
    }

    /**
     * Continues until the search ends, a step's limits are reached, or {@code stop} says so. That is asked after each message and page.
     *
     * @throws RaftMqException after which {@link #progress} says where a new run can resume
     */
    public SearchProgress step(Consumer<MessageView> matches, BooleanSupplier stop) {
        warnings.clear();
        long deadline = System.nanoTime() + STEP_TIME.toNanos();
        long maxScanned = scanned + STEP_MESSAGES;
        long bytes = 0;
        int pages = 0;
        while (current < lookups.size()) {
            prefetch();
            pages += started.element().needsPage() ? 1 : 0;
            MessageView message = poll(lookups.get(current), started.element());
            if (message != null) {
                bytes += message.body().length;
                if (bodyText == null || bodyText.isIn(message.body())) {
                    found++;
                    matches.accept(message);
                }
            }
            if (stop.getAsBoolean()
                    || bytes >= STEP_BYTES
                    || scanned >= maxScanned
                    || pages >= STEP_PAGES
                    || System.nanoTime() - deadline > 0) {
                break;
            }
        }
        return progress();
    }

    public SearchProgress progress() {
        if (current == lookups.size()) {
            return new SearchProgress(null, 100, scanned, found, skipped, List.copyOf(warnings));
        }
        Lookup lookup = lookups.get(current);
        Position at =
                started.isEmpty() ? firstPosition(lookup) : started.element().position();
        double part = at.end() > at.start() ? (double) (at.next() - at.start()) / (at.end() - at.start()) : 0;
        var next = new SearchCursor(
                criteria.fingerprint(),
                criteria.from(),
                criteria.to(),
                lookup.topicUid(),
                lookup.partition(),
                lookup.term(),
                at,
                scanned,
                found,
                skipped);
        return new SearchProgress(
                next, (int) (100 * (current + part) / lookups.size()), scanned, found, skipped, List.copyOf(warnings));
    }

    /** Why this run last skipped something, if it did. */
    @Nullable
    FailureCode skipCause() {
        return skipCause;
    }

    private Position firstPosition(Lookup lookup) {
        return resumed != null && lookup.compareWith(resumed) == 0
                ? resumed.position()
                : Position.first(Objects.requireNonNullElse(criteria.offset(), 0L));
    }

    private void prefetch() {
        while (started.size() < Math.min(MessageSearch.AT_ONCE, lookups.size() - current)) {
            Lookup lookup = lookups.get(current + started.size());
            MessageSearch search = admin.search(lookup.query(), lookup.topicUid(), firstPosition(lookup));
            search.prefetch();
            started.add(search);
        }
    }

    private @Nullable MessageView poll(Lookup lookup, MessageSearch search) {
        try {
            Place place = lookup.place();
            long passed = passed(search.position());
            MessageView message = place != null ? read(place, search) : search.poll();
            scanned += criteria.scans() ? passed(search.position()) - passed : message != null ? 1 : 0;
            if (place != null || search.isDone()) {
                advance();
            }
            return message;
        } catch (RaftMqException e) {
            if (FATAL.contains(e.code()) || (e.code() == FailureCode.FORBIDDEN && criteria.topic() != null)) {
                throw e;
            }
            if (lookup.place() == null && search.skipDamage(e)) {
                skipped++;
                skipCause = e.code();
                warn("skipped some messages: " + e.getMessage());
            } else {
                skip(lookup, e);
            }
            return null;
        }
    }

    /** Includes the messages that the broker has filtered out. */
    private static long passed(Position at) {
        return Math.max(0, Math.min(at.next(), at.end()) - at.start());
    }

    private @Nullable MessageView read(Place place, MessageSearch partition) {
        MessageId id = place.id();
        OffsetId lowBits = place.lowBits();
        if (lowBits != null) {
            long newest = lowBits.position(partition.offset(StartFrom.latest()));
            long older = lowBits.position(newest);
            if (older >= 0 && older >= partition.offset(StartFrom.earliest())) {
                warn("the offset id is ambiguous: it fits offsets " + older + " and " + newest + " of partition "
                        + id.partition() + "; search by key or unique id");
                return null;
            }
            id = new MessageId(id.topicUid(), id.partition(), Math.max(id.offset(), newest));
        }
        // A trace also finds a message past retention that a group still keeps.
        MessageTrace trace =
                id.held() && id.offset() == 0 ? null : admin.trace(id).orElse(null);
        MessageView message = trace == null ? null : trace.message();
        if (trace == null || trace.state() == MessageTrace.State.UNKNOWN) {
            warn("the id " + id + " is unknown or forgotten; its message may still be found by key or unique id");
        } else if (message == null) {
            warn("message " + id + " is " + Syntax.words(trace.state()));
        }
        return message != null && criteria.covers(message.storeTime()) ? message : null;
    }

    private void skip(Lookup failed, RaftMqException cause) {
        boolean wholeTopic = cause.code() == FailureCode.FORBIDDEN || cause.code() == FailureCode.UNKNOWN_TOPIC;
        skipped++;
        skipCause = cause.code();
        warn("skipped " + (wholeTopic ? "" : "partition " + failed.partition() + " of ") + "topic "
                + failed.query().topic() + ": " + cause.getMessage());
        do {
            advance();
        } while (current < lookups.size()
                && lookups.get(current).topicUid() == failed.topicUid()
                && (wholeTopic || lookups.get(current).partition() == failed.partition()));
    }

    private void advance() {
        current++;
        started.poll();
    }

    private void warn(String warning) {
        if (warnings.size() < MAX_WARNINGS) {
            warnings.add(warning);
        }
    }
}
