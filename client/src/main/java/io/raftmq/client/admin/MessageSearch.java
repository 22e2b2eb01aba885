package io.raftmq.client.admin;

import io.raftmq.client.FailureCode;
import io.raftmq.client.Filter;
import io.raftmq.client.MessageId;
import io.raftmq.client.MessageQuery;
import io.raftmq.client.MessageView;
import io.raftmq.client.RaftMqException;
import io.raftmq.client.StartFrom;
import io.raftmq.client.TopicPartition;
import io.raftmq.client.consumer.AnswerBatches;
import io.raftmq.client.consumer.OffsetCalls;
import io.raftmq.client.consumer.StoredBatches;
import io.raftmq.client.net.ArchiveDamageException;
import io.raftmq.client.net.Blocking;
import io.raftmq.client.net.Reply;
import io.raftmq.client.routing.LeaderCalls;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.MalformedException;
import io.raftmq.client.wire.MessageKeys;
import io.raftmq.client.wire.proto.FetchRequest;
import io.raftmq.client.wire.proto.FetchResponse;
import io.raftmq.client.wire.proto.FindMessagesRequest;
import io.raftmq.client.wire.proto.FindMessagesResponse;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** What a query finds in one partition. It holds one page, and decodes one batch at a time. Not thread-safe. */
public final class MessageSearch {
    /** How many partitions a caller should prefetch. */
    public static final int AT_ONCE = 16;

    private static final int PAGE = 200;
    private final MessageQuery query;
    private final TopicPartition partition;
    private final long topicUid;
    private final LeaderCalls leaders;
    private final Duration patience;
    private final ArrayDeque<AnswerBatches.Part> page = new ArrayDeque<>();
    private final ArrayDeque<MessageView> batch = new ArrayDeque<>();
    /** What is held back is looked for first: what joins the queue meanwhile is found there, and nothing is missed. */
    private boolean held;

    private long start;
    private long next;
    private long end;
    private long pageEnd;
    private boolean lastPage;
    private boolean done;
    private @Nullable CompletableFuture<Found> prefetched;

    /**
     * How far a search has come.
     *
     * @param held whether {@code next} is a held id; only for a search by key or unique id
     * @param end where a scan stops; -1 before it begins, and for a search by key or unique id
     */
    public record Position(boolean held, long start, long next, long end) {
        public static Position first(long offset) {
            return new Position(true, offset, offset, -1);
        }
    }

    private record Found(boolean held, Reply<FindMessagesResponse> reply) {}

    MessageSearch(MessageQuery query, long topicUid, Position from, LeaderCalls leaders, Duration patience) {
        this.query = query;
        this.partition = new TopicPartition(query.topic(), query.partition());
        this.topicUid = topicUid;
        this.leaders = leaders;
        this.patience = patience;
        held = from.held() && usesIndex();
        start = from.start();
        next = from.next();
        end = from.end();
    }

    public Position position() {
        return new Position(held, start, next, end);
    }

    public boolean isDone() {
        return done;
    }

    /** Whether the next {@link #poll} reads a page. */
    public boolean needsPage() {
        return page.isEmpty() && batch.isEmpty();
    }

    /** Reads at most one page and examines at most one message. Returns that message if it matches. */
    public @Nullable MessageView poll() {
        fill();
        MessageView message = batch.poll();
        MessageView match = null;
        if (message != null && message.offset() >= next) {
            next = message.offset() + 1;
            if (matches(message)) {
                match = held ? held(message) : message;
            }
        }
        if (needsPage()) {
            next = held && lastPage ? 0 : Math.max(next, pageEnd);
            done = !held && lastPage;
            held &= !lastPage;
        }
        done |= end >= 0 && next >= end;
        return match;
    }

    /** Moves past the damaged object at which a poll has failed. False if the failure has another cause. */
    public boolean skipDamage(RaftMqException failure) {
        long after = ArchiveDamageException.endOf(failure);
        if (after <= (held ? 0 : next)) {
            return false;
        }
        prefetched = null;
        held = false; // held messages are never archived
        next = after;
        return true;
    }

    private boolean matches(MessageView message) {
        String key = query.key();
        String uniqueId = query.uniqueId();
        if (key != null) {
            return MessageKeys.of(message.keys(), message.properties()).contains(key);
        }
        return uniqueId != null ? uniqueId.equals(message.uniqueId()) : message.offset() < end;
    }

    /** Requests the first page of a search by key or unique id without waiting. Call it at most once, before polling. */
    public void prefetch() {
        if (usesIndex()) {
            prefetched = ask(held, next)
                    .thenCompose(first -> first.held()
                                    && first.reply().header().getDone()
                                    && first.reply().header().getBatchesCount() == 0
                            ? ask(false, 0)
                            : CompletableFuture.completedFuture(first));
        }
    }

    private boolean usesIndex() {
        return query.key() != null || query.uniqueId() != null;
    }

    private void turn() {
        if (usesIndex()) {
            turnFound();
        } else {
            turnRead();
        }
    }

    private CompletableFuture<Found> ask(boolean amongHeld, long fromOffset) {
        FindMessagesRequest.Builder request = FindMessagesRequest.newBuilder()
                .setTopicUid(topicUid)
                .setPartition(partition.partition())
                .setFromMs(millis(query.from()))
                .setToMs(millis(query.to()))
                .setHeld(amongHeld)
                .setOrQueue(amongHeld)
                .setFromOffset(fromOffset)
                .setMaxMessages(PAGE);
        String key = query.key();
        String uniqueId = query.uniqueId();
        if (key != null) {
            request.setKey(key);
        } else if (uniqueId != null) {
            request.setUniqueId(uniqueId);
        }
        return leaders.call(new LeaderCalls.Ask<>(
                        partition.topic(),
                        partition.partition(),
                        ApiKey.FIND_MESSAGES,
                        uid -> request.build(),
                        Duration.ZERO,
                        patience,
                        () -> true))
                .thenApply(reply -> new Found(amongHeld && !reply.header().getQueueInstead(), reply));
    }

    private void turnFound() {
        Found found = Blocking.await(prefetched != null ? prefetched : ask(held, next));
        prefetched = null;
        if (held && !found.held()) {
            held = false;
            next = 0;
        }
        FindMessagesResponse header = found.reply().header();
        page.addAll(AnswerBatches.split(header.getBatchesList(), found.reply().payload()));
        pageEnd = header.getNextOffset();
        lastPage = header.getDone();
    }

    private static MessageView held(MessageView message) {
        MessageId id = message.id();
        return message.withId(new MessageId(id.topicUid(), id.partition(), id.offset(), true));
    }

    private void turnRead() {
        if (end < 0) {
            Instant from = query.from();
            Instant to = query.to();
            start = Math.max(next, offset(from == null ? StartFrom.earliest() : StartFrom.time(from)));
            next = start;
            end = offset(to == null ? StartFrom.latest() : StartFrom.time(to));
        }
        try {
            if (next < end) {
                fetch();
            }
        } catch (RaftMqException e) {
            // Retention may have overtaken the search.
            pageEnd = e.code() == FailureCode.OFFSET_OUT_OF_RANGE ? offset(StartFrom.earliest()) : next;
            if (pageEnd <= next) {
                throw e;
            }
        }
    }

    /** The partition's offset at that position. */
    public long offset(StartFrom at) {
        return new OffsetCalls(leaders, patience).list(partition, at).getOffset();
    }

    private void fetch() {
        FetchRequest request = FetchRequest.newBuilder()
                .setTopicUid(topicUid)
                .setPartition(partition.partition())
                .setOffset(next)
                .setFilter(
                        query.filter().equals(Filter.all())
                                ? ""
                                : query.filter().text())
                .build();
        Reply<FetchResponse> reply = Blocking.await(leaders.call(new LeaderCalls.Ask<>(
                partition.topic(),
                partition.partition(),
                ApiKey.FETCH,
                uid -> request,
                Duration.ZERO,
                patience,
                () -> true)));
        page.addAll(AnswerBatches.split(reply.header().getBatchesList(), reply.payload()));
        pageEnd = reply.header().getNextOffset();
    }

    private void fill() {
        try {
            if (needsPage()) {
                turn();
            }
            if (batch.isEmpty() && !page.isEmpty()) {
                var source = new StoredBatches.Source(partition.topic(), topicUid, partition.partition());
                batch.addAll(StoredBatches.read(source, page.remove()));
            }
        } catch (MalformedException e) {
            throw new RaftMqException(
                    FailureCode.CORRUPT_BATCH,
                    true,
                    false,
                    partition + ": received a corrupt batch: " + e.getMessage(),
                    e);
        }
    }

    private static long millis(@Nullable Instant time) {
        return time == null ? 0 : time.toEpochMilli();
    }
}
