package io.raftmq.client.cli;

import io.raftmq.client.FailureCode;
import io.raftmq.client.MessageView;
import io.raftmq.client.PullConsumer;
import io.raftmq.client.RaftMqException;
import io.raftmq.client.TopicPartition;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Copies partitions to a stream: each one's backlog after the other, then all of them as they grow. */
final class ConsumeRun {
    private static final Duration LONGEST_POLL = Duration.ofSeconds(1);
    /** A poll whose messages are all filtered out lasts this long before the position is checked again. */
    private static final Duration BACKLOG_POLL = Duration.ofMillis(100);

    private static final long COMMIT_NANOS = 1_000_000_000;

    private static final long LOOK_FOR_PARTITIONS_NANOS = 2_000_000_000;

    private final PullConsumer consumer;
    private final ConsumeOutput out;
    private final boolean commits;
    private final @Nullable Duration idleExit;
    private final Duration patience;
    private long left;
    private long lastMessage = System.nanoTime();
    private long lastCommit = System.nanoTime();
    private long lastLook = System.nanoTime();
    private volatile boolean stopped;

    /** Behind the last message printed, of each partition that was read. */
    private final Map<TopicPartition, Long> printed = new HashMap<>();

    private final Map<TopicPartition, Long> uncommitted = new HashMap<>();

    /** Where the run began in partitions in which the group has no offset. Only partitions with an offset count towards its lag. */
    private final Map<TopicPartition, Long> starts = new HashMap<>();

    /**
     * @param idleExit ends the run when nothing came for so long and nothing is known to be there; null reads on for ever
     * @param patience how long a run that is to end by itself waits for messages that are known to be there
     */
    ConsumeRun(
            PullConsumer consumer,
            ConsumeOutput out,
            boolean commits,
            long count,
            @Nullable Duration idleExit,
            Duration patience) {
        this.consumer = consumer;
        this.out = out;
        this.commits = commits;
        this.left = count;
        this.idleExit = idleExit;
        this.patience = patience;
    }

    /** Ends the run soon; any thread may call it. */
    void stop() {
        stopped = true;
        consumer.wakeup();
    }

    /**
     * Returns when the count is reached, nothing came for long enough, or it was stopped.
     *
     * @param seek positions each partition once it is assigned
     * @param until if not null, the run ends after the existing messages stored before this time
     * @throws RaftMqException TIMED_OUT if messages that are there did not come
     */
    void run(Supplier<List<TopicPartition>> chosen, Consumer<TopicPartition> seek, @Nullable Instant until)
            throws IOException {
        List<TopicPartition> partitions = chosen.get();
        Map<TopicPartition, Long> behind = new HashMap<>();
        for (TopicPartition partition : partitions) {
            consumer.assign(List.of(partition));
            seek.accept(partition);
            if (commits && consumer.committed(partition).isEmpty()) {
                starts.put(partition, consumer.position(partition));
            }
            long end = until == null ? consumer.endOffset(partition) : consumer.offsetAt(partition, until);
            readTo(end, partition, until != null);
            behind.put(partition, printed.getOrDefault(partition, consumer.position(partition)));
        }
        if (until != null) {
            flushAndCommit();
            return;
        }
        if (goesOn()) {
            consumer.assign(partitions);
            behind.forEach(consumer::seek);
        }
        lastMessage = System.nanoTime();
        while (goesOn() && (idleExit == null || !silentFor(idleExit))) {
            step(pollTime(), Long.MAX_VALUE);
            if (goesOn() && System.nanoTime() - lastLook > LOOK_FOR_PARTITIONS_NANOS) {
                addNewPartitions(chosen);
                lastLook = System.nanoTime();
            }
        }
        flushAndCommit();
    }

    /** Everything in a partition that was added during the run is new. */
    private void addNewPartitions(Supplier<List<TopicPartition>> chosen) {
        List<TopicPartition> now;
        try {
            now = chosen.get();
        } catch (RaftMqException notNow) {
            return; // the known partitions are read on, and the next look tries again
        }
        Set<TopicPartition> known = consumer.assignment();
        if (now.size() > known.size()) {
            consumer.assign(now);
            now.stream().filter(partition -> !known.contains(partition)).forEach(consumer::seekToBeginning);
        }
    }

    /** Silence does not end this: the partition may be without a leader for a while. */
    private void readTo(long end, TopicPartition partition, boolean stopsAtEnd) throws IOException {
        lastMessage = System.nanoTime();
        while (goesOn() && consumer.position(partition) < end) {
            long before = consumer.position(partition);
            step(BACKLOG_POLL, stopsAtEnd ? end : Long.MAX_VALUE);
            if (consumer.position(partition) > before) {
                lastMessage = System.nanoTime();
            } else if ((stopsAtEnd || (idleExit != null && silentFor(idleExit))) && silentFor(patience)) {
                throw new RaftMqException(
                        FailureCode.TIMED_OUT,
                        true,
                        false,
                        partition + " has messages up to offset " + (end - 1) + ", but reading stalled at offset "
                                + consumer.position(partition)
                                + "; check 'raftmq cluster describe' and 'raftmq doctor', or raise --timeout");
            }
        }
    }

    private boolean goesOn() {
        return !stopped && left > 0;
    }

    private boolean silentFor(Duration time) {
        return silence().compareTo(time) >= 0;
    }

    private Duration silence() {
        return Duration.ofNanos(System.nanoTime() - lastMessage);
    }

    private void step(Duration longest, long belowOffset) throws IOException {
        List<MessageView> messages;
        try {
            messages = consumer.poll(longest);
        } catch (RaftMqException e) {
            out.flush();
            throw e;
        }
        for (MessageView message : messages) {
            if (left == 0 || message.offset() >= belowOffset) {
                break;
            }
            out.write(message);
            left--;
            printed.put(message.topicPartition(), message.offset() + 1);
            uncommitted.put(message.topicPartition(), message.offset() + 1);
        }
        if (!messages.isEmpty()) {
            lastMessage = System.nanoTime();
        }
        if (messages.isEmpty() || System.nanoTime() - lastCommit > COMMIT_NANOS) {
            flushAndCommit();
        }
    }

    private Duration pollTime() {
        if (idleExit == null) {
            return LONGEST_POLL;
        }
        Duration rest = idleExit.minus(silence());
        return rest.isNegative() ? Duration.ZERO : rest.compareTo(LONGEST_POLL) < 0 ? rest : LONGEST_POLL;
    }

    /** In this order: what is committed has been printed. */
    private void flushAndCommit() throws IOException {
        out.flush();
        if (!printed.isEmpty()) {
            starts.keySet().removeAll(printed.keySet());
            uncommitted.putAll(starts);
            starts.clear();
        }
        if (commits && !uncommitted.isEmpty()) {
            consumer.commit(uncommitted);
            uncommitted.clear();
        }
        lastCommit = System.nanoTime();
    }
}
