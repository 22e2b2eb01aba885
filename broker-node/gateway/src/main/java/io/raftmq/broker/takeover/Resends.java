package io.raftmq.broker.takeover;

import com.google.protobuf.MessageLite;
import io.raftmq.broker.api.Call;
import io.raftmq.broker.api.CallFailedException;
import io.raftmq.broker.api.Failures;
import io.raftmq.broker.gateway.common.Futures;
import io.raftmq.broker.gateway.common.GatewayServices;
import io.raftmq.broker.metrics.StoryCounters;
import io.raftmq.broker.partition.model.deadletter.DeadLetter;
import io.raftmq.broker.partition.query.GroupStory;
import io.raftmq.broker.partition.query.Place;
import io.raftmq.broker.replica.runtime.LeaderContext;
import io.raftmq.broker.replica.runtime.PartitionRuntime;
import io.raftmq.broker.request.common.ApiTable;
import io.raftmq.broker.request.common.InvalidRequestException;
import io.raftmq.broker.request.common.NodeServices;
import io.raftmq.broker.request.common.PartitionLookup;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.SystemTopic;
import io.raftmq.client.wire.proto.GroupMode;
import io.raftmq.client.wire.proto.RedeliverRequest;
import io.raftmq.client.wire.proto.RedeliverResponse;
import io.raftmq.client.wire.proto.TakeDeadLettersRequest;
import io.raftmq.client.wire.proto.TakeDeadLettersResponse;
import io.raftmq.meta.model.ConsumerGroup;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.model.Topic;
import io.raftmq.meta.record.FeatureLevel;
import io.raftmq.store.threads.IdlePools;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Extends RESEND_DEAD_LETTERS and REDELIVER to classic groups. A letter is removed only after its copy is committed in the group's retry
 * topic, so a crash between the two steps leaves both.
 */
public final class Resends implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Resends.class);
    private static final int THREADS = 2;
    private static final int MAX_QUEUED = 64;
    private static final int MAX_LETTERS = 1_000;
    private static final int RETRY_MS = 200;
    private static final Set<ErrorCode> LASTING =
            EnumSet.of(ErrorCode.MESSAGE_GONE, ErrorCode.MESSAGE_TOO_LARGE, ErrorCode.DISK_FULL);
    private static final Set<Place> UNFINISHED =
            EnumSet.of(Place.NOT_REACHED, Place.LEASED, Place.WAITING, Place.PARKED);

    private final NodeCalls calls;
    private final PartitionLookup partitions;
    private final StoryCounters counters;
    private final TakeoverService service;
    private final ThreadPoolExecutor workers = IdlePools.create("resend", THREADS, 60, MAX_QUEUED);

    public Resends(GatewayServices gateway, NodeServices node, TakeoverService service) {
        this.calls = new NodeCalls(gateway);
        this.partitions = PartitionLookup.of(node);
        this.counters = node.counters().stories();
        this.service = service;
    }

    /** A copy of the table in which those two APIs pass through here. */
    public ApiTable wrap(ApiTable handlers) {
        return handlers.wrapping(ApiKey.RESEND_DEAD_LETTERS, plain -> (call, request) -> {
                    InvalidRequestException.require(
                            request.getNumbersCount() <= MAX_LETTERS,
                            "the number of dead letters must be at most " + MAX_LETTERS);
                    route(
                            call,
                            request.getGroup(),
                            request.getTopicUid(),
                            request.getPartition(),
                            () -> plain.handle(call, request),
                            (job, leader) -> job.resend(leader, request));
                })
                .wrapping(
                        ApiKey.REDELIVER,
                        plain -> (call, request) -> route(
                                call,
                                request.getGroup(),
                                request.getTopicUid(),
                                request.getPartition(),
                                () -> plain.handle(call, request),
                                (job, leader) -> job.redeliver(leader, request)));
    }

    private void route(
            Call call, String name, long topicUid, int number, Runnable plain, BiConsumer<Job, LeaderContext> work) {
        MetadataImage image = calls.image();
        ConsumerGroup group = image.groups().get(name);
        Topic topic = image.topic(topicUid).orElse(null);
        if (group == null || topic == null || image.featureLevel() < FeatureLevel.CLASSIC_DEAD_LETTERS) {
            plain.run();
            return;
        }
        LetterReaders readers = new LetterReaders(service, image, group, topic);
        if (!readers.matter()) {
            plain.run();
        } else if (group.classic()
                && (group.mode() == GroupMode.BROADCAST
                        || !group.subscriptions().containsKey(SystemTopic.RETRY.of(name)))) {
            call.fail(
                    ErrorCode.WRONG_GROUP_MODE,
                    "the consumers of group " + name + " do not read " + SystemTopic.RETRY.of(name)
                            + ", as push consumers in clustering mode do; start one, or reset the group's offset. Its dead letters are kept");
        } else {
            PartitionRuntime partition = partitions.find(call, topicUid, number);
            if (partition != null) {
                // Not submit: the plain handler may yet admit the call, and the workers have a bound of their own.
                partition.resume(call, leader -> work.accept(new Job(call, partition, readers, plain), leader));
            }
        }
    }

    /** One request. */
    private final class Job {
        private final Call call;
        private final PartitionRuntime partition;
        private final LetterReaders readers;
        private final Runnable plain;
        private final String group;
        private final RetryCopies copies;

        Job(Call call, PartitionRuntime partition, LetterReaders readers, Runnable plain) {
            this.call = call;
            this.partition = partition;
            this.readers = readers;
            this.plain = plain;
            this.group = readers.group().name();
            this.copies = new RetryCopies(calls, group, readers.topic().name(), partition.id());
        }

        void resend(LeaderContext leader, TakeDeadLettersRequest request) {
            List<DeadLetter> letters = leader.machine().deadLetters().find(group, request.getNumbersList());
            if (needsCopies(leader, letters)) {
                SortedSet<Long> wanted =
                        letters.stream().map(DeadLetter::number).collect(Collectors.toCollection(TreeSet::new));
                offLoop(() -> remove(
                        wanted.isEmpty() ? List.of() : copies.ofLetters(wanted),
                        taken -> TakeDeadLettersResponse.newBuilder()
                                .setTaken(taken)
                                .addAllLeft(wanted)
                                .build()));
            }
        }

        void redeliver(LeaderContext leader, RedeliverRequest request) {
            long offset = request.getOffset();
            if (offset < 0 || offset == Long.MAX_VALUE || (request.getIdHigh() | request.getIdLow()) == 0) {
                plain.run(); // refuses it
                return;
            }
            GroupStory story = leader.machine().stories().of(group, offset);
            DeadLetter letter = story == null ? null : story.letter();
            if (!needsCopies(leader, letter == null ? List.of() : List.of(letter))) {
                return;
            }
            if (story == null) {
                plain.run(); // refuses it
            } else if (letter != null) {
                offLoop(() -> {
                    List<Long> copied = copies.ofLetters(new TreeSet<>(Set.of(letter.number())));
                    if (copied.isEmpty()) {
                        throw new CallFailedException(
                                ErrorCode.MESSAGE_GONE, "its dead letter is lost, or was just resent or deleted");
                    }
                    remove(copied, taken -> offered(true));
                });
            } else if (offset >= leader.machine().endOffset()) {
                leader.refuseOutOfRange(call, "the partition ends before offset " + offset);
            } else if (offset < leader.machine().logStartOffset()) {
                call.fail(RetryCopies.gone(offset).failure());
            } else {
                boolean passed = !UNFINISHED.contains(story.place())
                        || !readers.group().subscriptions().containsKey(copies.topic());
                String id = new UUID(request.getIdHigh(), request.getIdLow()).toString();
                offLoop(() -> call.answer(offered(copies.ofMessage(offset, passed, id))));
            }
        }

        /** If false, the call has been refused or passed on. */
        private boolean needsCopies(LeaderContext leader, List<DeadLetter> letters) {
            String objection = readers.objection(leader.machine(), letters);
            if (objection != null) {
                call.fail(Failures.of(ErrorCode.BUSY, objection, RETRY_MS));
                return false;
            }
            if (!readers.group().classic() && (letters.isEmpty() || !isFormerRetryTopic())) {
                plain.run();
                return false;
            }
            return leader.isRidOfDeleted(call, group, readers.image());
        }

        /** The new consumers do not read it, but the node passes its copies on to them. */
        private boolean isFormerRetryTopic() {
            return copies.topic().equals(SystemTopic.RETRY.of(group))
                    && service.adoptsRetries(readers.group(), readers.image());
        }

        private void remove(List<Long> copied, Function<Integer, MessageLite> response) {
            if (copied.isEmpty()) {
                call.answer(response.apply(0));
                return;
            }
            LOG.info(
                    "copied {} dead letters of group {} from topic {} to its retry topic",
                    copied.size(),
                    group,
                    copies.topic());
            partition.resume(
                    call,
                    leader -> leader.settle(
                            call, leader.leader().adoption().removeResent(group, copied, leader.nowMs()), response));
        }

        private void offLoop(Runnable work) {
            try {
                workers.execute(() -> {
                    try {
                        work.run();
                    } catch (RuntimeException e) {
                        fail(e);
                    }
                });
            } catch (RejectedExecutionException e) {
                call.fail(Failures.of(ErrorCode.BUSY, "too many resends are in progress; retry later", RETRY_MS));
            }
        }

        /** A failure of the retry topic must not look like one of the partition that the client asked. */
        private void fail(RuntimeException e) {
            LOG.debug("group {}: a resend failed", group, e);
            ErrorCode code = Futures.code(e);
            Throwable cause = Futures.cause(e);
            String message = "cannot copy to topic " + SystemTopic.RETRY.of(group) + ": "
                    + (code == null ? cause.toString() : cause.getMessage());
            call.fail(
                    code != null && LASTING.contains(code)
                            ? Failures.of(code, message)
                            : Failures.of(ErrorCode.BUSY, message, RETRY_MS));
        }
    }

    private RedeliverResponse offered(boolean offered) {
        if (offered) {
            counters.redelivered();
        }
        return RedeliverResponse.newBuilder().setOffered(offered).build();
    }

    @Override
    public void close() {
        workers.shutdownNow();
    }
}
