package io.raftmq.client.admin;

import com.google.protobuf.Message;
import io.raftmq.client.DeadLetter;
import io.raftmq.client.DeadLetterFilter;
import io.raftmq.client.DeadLetterPage;
import io.raftmq.client.DeadLetterPage.Position;
import io.raftmq.client.FailureCode;
import io.raftmq.client.MessageId;
import io.raftmq.client.MessageView;
import io.raftmq.client.RaftMqException;
import io.raftmq.client.TopicPartition;
import io.raftmq.client.consumer.AnswerBatches;
import io.raftmq.client.consumer.StoredBatches;
import io.raftmq.client.net.ArchiveDamageException;
import io.raftmq.client.net.Blocking;
import io.raftmq.client.net.Reply;
import io.raftmq.client.routing.LeaderCalls;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.MalformedException;
import io.raftmq.client.wire.SystemTopic;
import io.raftmq.client.wire.proto.DeadLetterInfo;
import io.raftmq.client.wire.proto.ListDeadLettersRequest;
import io.raftmq.client.wire.proto.ListDeadLettersResponse;
import io.raftmq.client.wire.proto.TakeDeadLettersRequest;
import io.raftmq.client.wire.proto.TakeDeadLettersResponse;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** A group's dead letters, over all partitions of its topics. Each partition is asked page by page. */
final class DeadLetterCalls {
    private static final int PAGE = 1_000;
    private static final int PAGE_BYTES = 1 << 20;
    private static final Duration LIST_WAIT = Duration.ofSeconds(2);
    private static final long POLL_MS = 100;

    private final TopicCalls topics;
    private final LeaderCalls leaders;
    private final Duration patience;
    private final long maxListedBytes;

    DeadLetterCalls(TopicCalls topics, LeaderCalls leaders, Duration patience, long maxListedBytes) {
        this.topics = topics;
        this.maxListedBytes = maxListedBytes;
        this.leaders = leaders;
        this.patience = patience;
    }

    /** One page of a partition's letters, and where the next one begins: -1 if there is none. */
    private record Page(List<DeadLetter> letters, long next, long held) {}

    /** Letters that fit, with their messages; {@code partitions} in order, from {@code after} on. */
    DeadLetterPage list(
            String group, List<TopicPartition> partitions, DeadLetterFilter filter, @Nullable Position after, int max) {
        Scope scope = scope(group, partitions, after == null ? LIST_WAIT : Duration.ZERO);
        long pending = scope.pending();
        List<DeadLetter> found = new ArrayList<>();
        long bytes = 0;
        long unreadable = 0;
        boolean begun = after == null;
        for (TopicPartition partition : scope.partitions()) {
            long from = 0;
            if (!begun && after != null) {
                if (!partition.equals(after.partition())) {
                    continue;
                }
                begun = true;
                from = after.number();
            }
            while (from >= 0) {
                Page page = page(group, partition, from, true);
                for (DeadLetter letter : page.letters()) {
                    if (found.size() == max || bytes >= maxListedBytes) {
                        return new DeadLetterPage(found, new Position(partition, letter.number()), pending, unreadable);
                    }
                    if (filter.fits(letter)) {
                        found.add(letter);
                        MessageView message = letter.message();
                        bytes += message == null ? 0 : message.body().length;
                    } else if (isUndecidable(filter, letter)) {
                        unreadable++;
                    }
                }
                from = page.next();
            }
        }
        return new DeadLetterPage(found, null, pending, unreadable);
    }

    /** Copies that have not become letters yet count only if all letters are meant. */
    long count(String group, List<TopicPartition> partitions, DeadLetterFilter filter) {
        Scope scope = scope(group, partitions, LIST_WAIT);
        boolean all = filter.equals(DeadLetterFilter.all());
        long count = all ? scope.pending() : 0;
        for (TopicPartition partition : scope.partitions()) {
            long from = 0;
            while (from >= 0) {
                Page page = page(group, partition, from, filter.looksIntoMessages());
                count += all
                        ? page.held()
                        : page.letters().stream().filter(filter::fits).count();
                from = all ? -1 : page.next();
            }
        }
        return count;
    }

    /** How many letters a retention would delete, by their leaders' time. */
    long countExpiring(String group, List<TopicPartition> partitions, Duration retention) {
        long cutoffMs = System.currentTimeMillis() - retention.toMillis(); // for leaders of 0.3.0
        long count = 0;
        for (TopicPartition partition : scope(group, partitions, LIST_WAIT).partitions()) {
            ListDeadLettersRequest.Builder request = ListDeadLettersRequest.newBuilder()
                    .setGroup(group)
                    .setPartition(partition.partition())
                    .setMaxLetters(PAGE)
                    .setRetentionMs(retention.toMillis());
            long expiring;
            do {
                ListDeadLettersResponse page = call(
                                partition,
                                ApiKey.LIST_DEAD_LETTERS,
                                uid -> request.setTopicUid(uid).build())
                        .header();
                expiring = page.hasExpiring()
                        ? page.getExpiring()
                        : page.getLettersList().stream()
                                .filter(letter -> letter.getDeadMs() <= cutoffMs)
                                .count();
                count += expiring;
                if (expiring == PAGE) {
                    request.setFromNumber(page.getLetters(PAGE - 1).getNumber() + 1);
                }
            } while (expiring == PAGE);
        }
        return count;
    }

    /** Has the letters that fit taken out as {@code api} does; answers how many. */
    long take(
            String group,
            List<TopicPartition> partitions,
            DeadLetterFilter filter,
            ApiKey<TakeDeadLettersRequest, TakeDeadLettersResponse> api) {
        Scope scope = scope(group, partitions, filter.messageId() == null ? patience : LIST_WAIT);
        long pending = scope.pending();
        long taken = 0;
        Optional<DeadLetter> unreadable = Optional.empty();
        for (TopicPartition partition : scope.partitions()) {
            long from = 0;
            // Resent messages may fail again meanwhile. Their new letters must not keep this going.
            long left = Long.MAX_VALUE;
            while (from >= 0 && left > 0) {
                Page page = page(group, partition, from, filter.looksIntoMessages());
                left = from == 0 ? page.held() : left;
                List<Long> numbers = page.letters().stream()
                        .limit(left)
                        .filter(filter::fits)
                        .map(DeadLetter::number)
                        .toList();
                try {
                    while (!numbers.isEmpty()) {
                        TakeDeadLettersResponse response = take(group, partition, numbers, api);
                        taken += response.getTaken();
                        numbers = response.getLeftList();
                    }
                } catch (RaftMqException e) {
                    throw taken == 0 ? e : stopped(taken, e);
                }
                unreadable = unreadable.or(() -> page.letters().stream()
                        .filter(letter -> isUndecidable(filter, letter))
                        .findFirst());
                left -= page.letters().size();
                from = page.next();
            }
        }
        if (pending > 0 && (taken == 0 || filter.messageId() == null)) {
            throw stopped(
                    taken,
                    new RaftMqException(
                            FailureCode.BUSY,
                            true,
                            false,
                            pending + " in topic " + SystemTopic.DEAD.of(group) + " were not registered yet"));
        }
        if (unreadable.isPresent()) {
            throw notCompared(taken, unreadable.get());
        }
        return taken;
    }

    private static RaftMqException notCompared(long taken, DeadLetter first) {
        return new RaftMqException(
                FailureCode.DAMAGED_DATA,
                false,
                false,
                "done for " + taken
                        + " dead letters; others were left because their key or tag is in a damaged archived object, the first at offset "
                        + first.messageId().offset() + " of " + first.topic() + "/"
                        + first.messageId().partition());
    }

    private record Scope(List<TopicPartition> partitions, long pending) {}

    /** A user with grants on only some of the group's topics may not read its dead-letter topic, and gets the letters of those. */
    private Scope scope(String group, List<TopicPartition> all, Duration wait) {
        List<TopicPartition> partitions = withoutDeniedRetries(group, all);
        String copies = SystemTopic.DEAD.of(group);
        try {
            return new Scope(partitions, awaitRegistration(group, wait));
        } catch (RaftMqException e) {
            List<TopicPartition> others = partitions.stream()
                    .filter(each -> !each.topic().equals(copies))
                    .toList();
            if (e.code() != FailureCode.FORBIDDEN || others.isEmpty()) {
                throw e;
            }
            return new Scope(others, 0);
        }
    }

    /** A skipped retry is a letter of the retry topic, which such a user may not read either. */
    private List<TopicPartition> withoutDeniedRetries(String group, List<TopicPartition> partitions) {
        String retries = SystemTopic.RETRY.of(group);
        List<TopicPartition> others = partitions.stream()
                .filter(each -> !each.topic().equals(retries))
                .toList();
        try {
            if (!others.isEmpty() && others.size() < partitions.size()) {
                request(group, new TopicPartition(retries, 0), 0, 1, false);
            }
            return partitions;
        } catch (RaftMqException e) {
            if (e.code() != FailureCode.FORBIDDEN) {
                throw e;
            }
            return others;
        }
    }

    /** The broker turns the copies in a dead-letter topic into letters in the background. Returns how many of the present ones are left. */
    private long awaitRegistration(String group, Duration wait) {
        long deadline = System.nanoTime() + wait.toNanos();
        long pending = 0;
        for (TopicPartition partition : topics.partitionsIfAny(SystemTopic.DEAD.of(group))) {
            ListDeadLettersResponse state =
                    request(group, partition, 0, 1, false).reply().header();
            long end = state.getCopiesEnd();
            while (state.getCopiesRegistered() < end && System.nanoTime() - deadline < 0) {
                Blocking.await(
                        new CompletableFuture<Boolean>().completeOnTimeout(true, POLL_MS, TimeUnit.MILLISECONDS));
                state = request(group, partition, 0, 1, false).reply().header();
            }
            pending += Math.max(0, end - state.getCopiesRegistered());
        }
        return pending;
    }

    private static RaftMqException stopped(long taken, RaftMqException cause) {
        String reason = String.valueOf(cause.getMessage()).replaceFirst("^" + cause.code() + ": ", "");
        return new RaftMqException(
                cause.code(),
                cause.retryable(),
                cause.outcomeUnknown(),
                "stopped after " + taken + " dead letters; repeat it for the rest: " + reason,
                cause);
    }

    private TakeDeadLettersResponse take(
            String group,
            TopicPartition partition,
            List<Long> numbers,
            ApiKey<TakeDeadLettersRequest, TakeDeadLettersResponse> api) {
        TakeDeadLettersRequest.Builder request = TakeDeadLettersRequest.newBuilder()
                .setGroup(group)
                .setPartition(partition.partition())
                .addAllNumbers(numbers);
        return call(partition, api, uid -> request.setTopicUid(uid).build()).header();
    }

    private record Listed(long topicUid, Reply<ListDeadLettersResponse> reply) {}

    private Listed request(String group, TopicPartition partition, long from, int max, boolean withMessages) {
        ListDeadLettersRequest.Builder request = ListDeadLettersRequest.newBuilder()
                .setGroup(group)
                .setPartition(partition.partition())
                .setFromNumber(from)
                .setMaxLetters(max)
                .setMaxBytes(withMessages ? PAGE_BYTES : 0);
        long[] topicUid = new long[1];
        Reply<ListDeadLettersResponse> reply = call(partition, ApiKey.LIST_DEAD_LETTERS, uid -> {
            topicUid[0] = uid;
            return request.setTopicUid(uid).build();
        });
        return new Listed(topicUid[0], reply);
    }

    /** Whether only its unreadable key or tag could tell if the letter is selected. */
    private static boolean isUndecidable(DeadLetterFilter filter, DeadLetter letter) {
        return letter.message() == null
                && filter.looksIntoMessages()
                && new DeadLetterFilter(filter.topic(), filter.messageId(), null, null, filter.from(), filter.until())
                        .fits(letter);
    }

    /** A letter in a damaged archived object comes without its message. */
    private Page page(String group, TopicPartition partition, long from, boolean withMessages) {
        try {
            return page(group, partition, request(group, partition, from, PAGE, withMessages));
        } catch (RaftMqException e) {
            if (ArchiveDamageException.endOf(e) == 0) {
                throw e;
            }
            return page(group, partition, request(group, partition, from, 1, false));
        }
    }

    private static Page page(String group, TopicPartition partition, Listed listed) {
        Reply<ListDeadLettersResponse> reply = listed.reply();
        StoredBatches.Source source =
                new StoredBatches.Source(partition.topic(), listed.topicUid(), partition.partition());
        List<DeadLetter> letters = letters(group, source, reply);
        boolean more = reply.header().getMore() && !letters.isEmpty();
        return new Page(
                letters,
                more ? letters.get(letters.size() - 1).number() + 1 : -1,
                reply.header().getHeld());
    }

    private static List<DeadLetter> letters(
            String group, StoredBatches.Source source, Reply<ListDeadLettersResponse> reply) {
        ListDeadLettersResponse answer = reply.header();
        List<DeadLetter> letters = new ArrayList<>();
        try {
            List<AnswerBatches.Part> parts = AnswerBatches.split(answer.getBatchesList(), reply.payload());
            for (int i = 0; i < answer.getLettersCount(); i++) {
                MessageView message = i < parts.size()
                        ? StoredBatches.read(source, parts.get(i)).get(0)
                        : null;
                letters.add(letter(group, source, answer.getLetters(i), message));
            }
        } catch (MalformedException | IndexOutOfBoundsException e) {
            throw new RaftMqException(
                    FailureCode.CORRUPT_BATCH,
                    true,
                    false,
                    "group " + group + ": received corrupt dead letters of topic " + source.topic() + ": "
                            + e.getMessage(),
                    e);
        }
        return letters;
    }

    private static DeadLetter letter(
            String group, StoredBatches.Source source, DeadLetterInfo info, @Nullable MessageView message) {
        return new DeadLetter(
                group,
                source.topic(),
                new MessageId(source.topicUid(), source.partition(), info.getOffset()),
                info.getNumber(),
                DeadLetter.Reason.of(info.getReasonValue()),
                info.getAttempts(),
                Instant.ofEpochMilli(info.getFirstFailedMs()),
                Instant.ofEpochMilli(info.getDeadMs()),
                info.getNote(),
                message == null ? null : message.withOffset(info.getOffset()));
    }

    private <Q extends Message, A extends Message> Reply<A> call(
            TopicPartition partition, ApiKey<Q, A> api, LongFunction<Q> request) {
        return Blocking.await(leaders.call(new LeaderCalls.Ask<>(
                partition.topic(), partition.partition(), api, request, Duration.ZERO, patience, () -> true)));
    }
}
