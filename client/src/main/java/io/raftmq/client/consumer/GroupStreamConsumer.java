package io.raftmq.client.consumer;

import io.raftmq.client.AssignmentListener;
import io.raftmq.client.FailureCode;
import io.raftmq.client.MessageView;
import io.raftmq.client.RaftMqException;
import io.raftmq.client.StreamConsumer;
import io.raftmq.client.StreamConsumerOptions;
import io.raftmq.client.StreamMode;
import io.raftmq.client.TopicPartition;
import io.raftmq.client.net.Blocking;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The {@link StreamConsumer}: polls the partitions that its {@link StreamMember} has, in turn. */
public final class GroupStreamConsumer implements StreamConsumer {
    private static final Logger LOG = LoggerFactory.getLogger(GroupStreamConsumer.class);

    private static final Duration START_TURN = Duration.ofMillis(10);

    private final StreamConsumerOptions options;
    private final Interceptors interceptors;
    private final StreamMember member;
    private final PollWatch watch;
    private final Runnable onClose;
    private final PollSignal signal = new PollSignal();
    private int turn;
    /** Who works on what it polled last, until it polls again. */
    private @Nullable Thread working;

    /** Up to where it was done with everything when the last poll began. By reader, since a reset brings another. */
    private final Map<PartitionReader, Long> doneBefore = new HashMap<>();

    private @Nullable CompletableFuture<Void> starting;
    private boolean abandoned;
    private volatile boolean closed;

    /** @param onClose run once, when the consumer is closed */
    public GroupStreamConsumer(
            StreamConsumerOptions options, AssignmentListener listener, ConsumerParts parts, Runnable onClose) {
        this.options = options;
        this.onClose = onClose;
        interceptors = new Interceptors(options.interceptors());
        member = new StreamMember(options, listener, parts, this::done, interceptors::committed, signal);
        watch = new PollWatch(options.maxPollInterval(), parts.threads(), this::giveUpPlace);
    }

    @Override
    public synchronized List<MessageView> poll(Duration timeout) {
        long deadline = Deadlines.after(timeout);
        working = null;
        watch.pollBegins();
        try {
            List<MessageView> messages = pollUntil(deadline);
            working = messages.isEmpty() ? null : Thread.currentThread();
            return interceptors.before(messages);
        } finally {
            watch.pollEnds();
        }
    }

    private List<MessageView> pollUntil(long deadline) {
        List<MessageView> messages = new ArrayList<>();
        while (true) {
            if (closed) {
                throw new RaftMqException(FailureCode.CLOSED, false, false, "the consumer is closed");
            }
            signal.lower();
            member.join();
            awaitStart();
            member.follow();
            member.commitIfDue();
            pollOnce(messages);
            if (!messages.isEmpty() || !signal.await(deadline)) {
                return messages;
            }
        }
    }

    /** The first poll does not return before the group has its start positions, which this member may have to commit. */
    private void awaitStart() {
        if (starting == null) {
            starting = member.fixStart(() -> !closed);
        }
        CompletableFuture<Void> start = starting;
        while (!start.isDone() && !closed) {
            member.follow();
            Blocking.await(start.copy().completeOnTimeout(null, START_TURN.toMillis(), TimeUnit.MILLISECONDS));
        }
    }

    /** What was polled is done with when the next poll begins, or when the thread that polled it closes the consumer. */
    private long done(PartitionReader reader) {
        return abandoned ? doneBefore.getOrDefault(reader, -1L) : reader.position();
    }

    /** What this consumer has is wanted by others, who cannot know that nobody is at work on it. */
    private void giveUpPlace() {
        if (options.mode() == StreamMode.BROADCAST || closed) {
            return;
        }
        LOG.warn(
                "group {}: member {} was not polled for {} and releases its partitions until the next poll",
                options.group(),
                member.id(),
                options.maxPollInterval());
        member.pause();
    }

    private void pollOnce(List<MessageView> out) {
        List<StreamPartition> all = member.announced();
        doneBefore.clear();
        for (StreamPartition partition : all) {
            PartitionReader reader = partition.reader();
            if (reader != null) {
                doneBefore.put(reader, reader.position());
                reader.mark();
            }
        }
        try {
            pollEach(all, out);
        } catch (RuntimeException | Error e) {
            out.clear();
            doneBefore.keySet().forEach(PartitionReader::returnToMark);
            throw e;
        }
    }

    private void pollEach(List<StreamPartition> all, List<MessageView> out) {
        turn++;
        for (int i = 0; i < all.size() && out.size() < options.maxPollMessages(); i++) {
            member.read(all.get(Math.floorMod(turn + i, all.size())), out, options.maxPollMessages());
        }
    }

    @Override
    public synchronized void commit() {
        working = null;
        await(member.announced().stream().map(StreamPartition::commitPosition).toList());
    }

    @Override
    public synchronized void commit(Map<TopicPartition, Long> positions) {
        List<CompletableFuture<?>> commits = new ArrayList<>();
        positions.forEach((partition, offset) -> {
            StreamPartition owned = owned(partition);
            commits.add(owned.commitNamed(offset));
            doneBefore.remove(owned.reader()); // closing must not take this commit back
        });
        await(commits);
    }

    /** All of them are waited for, whatever becomes of the first. */
    private static void await(List<? extends CompletableFuture<?>> commits) {
        RaftMqException first = null;
        for (CompletableFuture<?> commit : commits) {
            try {
                Blocking.await(commit);
            } catch (RaftMqException e) {
                first = first == null ? e : first;
            }
        }
        if (first != null) {
            throw first;
        }
    }

    @Override
    public synchronized Set<TopicPartition> assignment() {
        return member.announced().stream().map(StreamPartition::partition).collect(Collectors.toUnmodifiableSet());
    }

    @Override
    public synchronized long position(TopicPartition partition) {
        PartitionReader reader = owned(partition).reader();
        if (reader == null) {
            throw new RaftMqException(
                    FailureCode.POSITION_RESET, true, false, partition + ": its position was reset; poll first");
        }
        return reader.position();
    }

    @Override
    public synchronized void seek(TopicPartition partition, long offset) {
        if (offset < 0) {
            throw new IllegalArgumentException("an offset must not be negative: " + offset);
        }
        StreamPartition owned = owned(partition);
        PartitionReader reader = owned.reader();
        if (reader != null) {
            reader.seek(offset);
            owned.used(reader);
        }
    }

    private StreamPartition owned(TopicPartition partition) {
        @Nullable StreamPartition owned = member.find(partition);
        if (owned == null || !owned.isAnnounced()) {
            throw new IllegalStateException(partition + " is not assigned to this consumer");
        }
        return owned;
    }

    @Override
    public String member() {
        return member.id();
    }

    @Override
    public void wakeup() {
        signal.wakeup();
    }

    @Override
    public void close() {
        closed = true;
        signal.wakeup();
        finish();
    }

    private synchronized void finish() {
        watch.close();
        abandoned = working != null && working != Thread.currentThread();
        if (member.end()) {
            onClose.run();
        }
    }
}
