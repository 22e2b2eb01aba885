package io.raftmq.broker.replica.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.broker.api.Call;
import io.raftmq.broker.cluster.clock.Uptime;
import io.raftmq.broker.config.BrokerConfig;
import io.raftmq.broker.fixture.WireProbe;
import io.raftmq.broker.metrics.BrokerCounters;
import io.raftmq.broker.net.PortTls;
import io.raftmq.broker.net.WireServer;
import io.raftmq.broker.partition.HeldBatches;
import io.raftmq.broker.partition.decide.common.Decision;
import io.raftmq.broker.partition.format.EntryBuilder;
import io.raftmq.broker.partition.format.PartitionRecord;
import io.raftmq.broker.partition.model.CheckedBatch;
import io.raftmq.broker.partition.model.PartitionLimits;
import io.raftmq.broker.partition.model.Retention;
import io.raftmq.broker.partition.result.Received;
import io.raftmq.broker.replica.archive.TierStore;
import io.raftmq.broker.replica.read.BatchReader;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.BatchHeader;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.ClaimBatchRequest;
import io.raftmq.client.wire.proto.ClassicAction;
import io.raftmq.client.wire.proto.ClassicQueueRequest;
import io.raftmq.client.wire.proto.CommitOffsetRequest;
import io.raftmq.client.wire.proto.CommitOffsetResponse;
import io.raftmq.client.wire.proto.FetchRequest;
import io.raftmq.client.wire.proto.FetchResponse;
import io.raftmq.client.wire.proto.PingRequest;
import io.raftmq.client.wire.proto.ProduceResponse;
import io.raftmq.client.wire.proto.ReceiveRequest;
import io.raftmq.meta.model.GroupSettings;
import io.raftmq.meta.model.LeaderHeard;
import io.raftmq.meta.record.FeatureLevel;
import io.raftmq.store.CommittedEntry;
import io.raftmq.store.EventLoops;
import io.raftmq.store.GroupId;
import io.raftmq.store.Membership;
import io.raftmq.store.PeerAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PartitionRuntimeTest {
    private static final int MAX_REQUESTS = 50;

    private final EventLoops io = new EventLoops("test", 1);
    private final PartitionLoops loops = new PartitionLoops(io);
    private final BrokerCounters counters = new BrokerCounters();
    private final BatchReader reader = new BatchReader(1, counters);
    private volatile long votersTimeMs = System.currentTimeMillis();
    /** Where the monotonic clock stands still; 0 if it runs. */
    private volatile long stoppedNanos;

    private volatile AssertionError failedAssertion;
    private PartitionRuntime runtime;
    private FakeGroup group;
    private WireServer server;
    private WireProbe probe;

    @BeforeEach
    void open() throws Exception {
        RuntimeServices services = new RuntimeServices(
                new BrokerConfig.Limits(
                        Duration.ofSeconds(60),
                        1 << 20,
                        MAX_REQUESTS,
                        2,
                        100,
                        Duration.ofSeconds(1),
                        0,
                        Duration.ofSeconds(1),
                        Duration.ofSeconds(1)),
                PartitionLimits.DEFAULT,
                loops,
                reader,
                counters,
                peer -> null,
                (voters, near) -> voters.equals(Set.of(FakeGroup.SELF)) ? votersTimeMs : 0,
                () -> stoppedNanos == 0 ? System.nanoTime() : stoppedNanos,
                () -> Uptime.NONE,
                () -> 0,
                new Witnesses(() -> 0),
                group -> GroupSettings.DEFAULT,
                () -> FeatureLevel.SUPPORTED,
                () -> false,
                TierStore.none());
        runtime = new PartitionRuntime(new GroupId(1, 0), services, new PartitionEvents() {
            @Override
            public void changed(GroupId id) {}

            @Override
            public void assertionFailed(GroupId id, AssertionError error) {
                failedAssertion = error;
            }

            @Override
            public void quarantined(GroupId id, String why) {
                throw new AssertionError(why);
            }
        });
        group = new FakeGroup(runtime);
        runtime.attach(group);
        BrokerConfig.Net net = new BrokerConfig.Net(1 << 20, 10, 10, Duration.ofMinutes(1), 1_000, 8 << 20, 8 << 20);
        server = new WireServer("127.0.0.1", 0, net, PortTls.off(), io, this::handle);
        probe = new WireProbe(server.port());
    }

    @AfterEach
    void close() throws Exception {
        probe.close();
        runtime.end().join();
        server.close();
        reader.close();
        loops.close();
        io.close();
    }

    @Test
    void namesTheLeaderItHearsFromAndNobodyOnceThatOneIsLost() throws Exception {
        runtime.onLeaderStart(1);
        await(() -> new LeaderHeard(FakeGroup.SELF, 1).equals(runtime.leaderHeard()));
        runtime.onLeaderStop();
        await(() -> runtime.leaderHeard() == null);
        PeerAddress other = new PeerAddress("127.0.0.1", 2, 0);
        runtime.onFollow(other, 2);
        assertThat(runtime.leaderHeard()).isEqualTo(new LeaderHeard(other, 2));
        Membership voting = group.membership;
        group.membership = new Membership(Set.of(other), Set.of(FakeGroup.SELF));
        assertThat(runtime.leaderHeard())
                .as("a learner would never hear that it is gone")
                .isNull();
        group.membership = voting;
        runtime.onLeaderLost();
        assertThat(runtime.leaderHeard()).isNull();
    }

    @Test
    void aViolatedInvariantReachesTheHost() throws Exception {
        EntryBuilder entry = new EntryBuilder(0, 0, 0);
        entry.add(new PartitionRecord.Trim(5, 0, 0));
        runtime.onCommitted(List.of(new CommittedEntry(1, 1, entry.build(), null)));

        await(() -> failedAssertion != null);
        assertThat(failedAssertion).hasMessageContaining("log start: 5");
        assertThat(group.state().appliedIndex()).isZero();
    }

    @Test
    void aFollowerAnswersNotLeader() throws Exception {
        send(1);
        assertThat(probe.read().code()).isEqualTo(ErrorCode.NOT_LEADER);
    }

    @Test
    void onlyAConfirmedLeaderRefusesACommitBeyondItsEnd() throws Exception {
        var commit = CommitOffsetRequest.newBuilder().setGroup("g").setOffset(3).build();
        runtime.onLeaderStart(1);
        assertThat(probe.ask(ApiKey.COMMIT_OFFSET, commit).code()).isEqualTo(ErrorCode.NOT_LEADER);

        group.barrier = CompletableFuture.completedFuture(null);
        assertThat(probe.ask(ApiKey.COMMIT_OFFSET, commit).code()).isEqualTo(ErrorCode.OFFSET_OUT_OF_RANGE);
    }

    /** A producer takes either refusal as proof that its batch is not stored, and sends it again under a new id. */
    @Test
    void onlyAConfirmedLeaderReportsAnUnknownProducerOrAGap() throws Exception {
        runtime.onLeaderStart(1);
        sendInSequence(7, 0);
        await(() -> group.open().size() == 1);
        group.commitAll();
        assertThat(probe.read().as(ProduceResponse.parser()).getBaseOffset()).isZero();

        sendInSequence(7, 5);
        assertThat(probe.read().code()).isEqualTo(ErrorCode.NOT_LEADER);
        sendInSequence(8, 5);
        assertThat(probe.read().code()).isEqualTo(ErrorCode.NOT_LEADER);

        group.barrier = CompletableFuture.completedFuture(null);
        sendInSequence(7, 5);
        assertThat(probe.read().code()).isEqualTo(ErrorCode.SEQUENCE_GAP);
        sendInSequence(8, 5);
        assertThat(probe.read().code()).isEqualTo(ErrorCode.UNKNOWN_PRODUCER);
    }

    @Test
    void anIdlePartitionStoresThatALockIsOverdue() throws Exception {
        var lock = ClassicQueueRequest.newBuilder()
                .setGroup("g")
                .setClientId("dead")
                .setAction(ClassicAction.CLASSIC_LOCK)
                .build();
        stoppedNanos = 1;
        runtime.onLeaderStart(1);
        runtime.whileLeading(leader -> leader.leader().classic().decide(lock, 1, leader.classicNow()));
        await(() -> group.open().size() == 1);
        group.commitAll();
        await(() -> runtime.status().appliedIndex() == 1);
        runtime.attendFailures();
        runtime.whileLeading(leader -> stoppedNanos = TimeUnit.SECONDS.toNanos(30));
        await(() -> stoppedNanos > 1);

        runtime.attendFailures();

        await(() -> group.open().size() == 1);
    }

    @Test
    void answersOnlyOnceCommittedAndInOffsetOrder() throws Exception {
        runtime.onLeaderStart(5);
        send(1);
        await(() -> group.open().size() == 1);
        assertThat(group.open().get(0).term()).isEqualTo(5);
        group.commitAll();
        assertThat(probe.read().as(ProduceResponse.parser()).getBaseOffset()).isZero();
        // An answer does not wait for the leader's own state.
        await(() -> runtime.status().appliedIndex() == 1);
        await(() -> counters.storedMessages() == 1);
    }

    @Test
    void groupTimeIsTheVotersAndNeverGoesBack() throws Exception {
        long tomorrow = System.currentTimeMillis() + 86_400_000;
        votersTimeMs = tomorrow;
        runtime.onLeaderStart(1);
        assertThat(storeTime()).isBetween(tomorrow, tomorrow + 60_000);
        runtime.onLeaderStop();
        votersTimeMs = tomorrow - 3_600_000;
        runtime.onLeaderStart(2);
        await(() -> group.open().size() == 1);
        group.commitAll();
        assertThat(storeTime()).isBetween(tomorrow, tomorrow + 60_000);
    }

    @Test
    void gathersSendsWhileEntriesAreInFlight() throws Exception {
        runtime.onLeaderStart(1);
        for (int i = 0; i < ProposalPump.MAX_IN_FLIGHT; i++) {
            int expected = i + 1;
            send(i);
            await(() -> group.open().size() == expected);
        }
        for (int i = 0; i < 20; i++) {
            send(100 + i);
        }
        await(() -> runtime.waitingRequests() == ProposalPump.MAX_IN_FLIGHT + 20);
        runtime.loop().submit(() -> {}).get(); // a request is counted before it is in the mailbox
        assertThat(group.open()).hasSize(ProposalPump.MAX_IN_FLIGHT);
        group.commitAll();
        await(() -> group.open().size() >= 1);
        assertThat(group.open()).as("twenty sends share an entry").hasSize(1);
        group.commitAll();
        for (int i = 0; i < ProposalPump.MAX_IN_FLIGHT + 20; i++) {
            assertThat(probe.read().as(ProduceResponse.parser()).getBaseOffset())
                    .isEqualTo(i);
        }
    }

    @Test
    void aFailureOfUnknownOutcomeIsToldAsSuch() throws Exception {
        runtime.onLeaderStart(1);
        send(1);
        await(() -> group.open().size() == 1);
        group.failAll(false);
        WireProbe.Reply reply = probe.read();
        assertThat(reply.code()).isEqualTo(ErrorCode.NOT_LEADER);
        assertThat(reply.failure().getOutcomeUnknown()).isTrue();
    }

    @Test
    void aCertainFailureLeavesNothingBehindAndServingGoesOn() throws Exception {
        runtime.onLeaderStart(1);
        send(1);
        await(() -> group.open().size() == 1);
        group.failAll(true);
        WireProbe.Reply reply = probe.read();
        assertThat(reply.code()).isEqualTo(ErrorCode.NOT_READY);
        assertThat(reply.failure().getOutcomeUnknown()).isFalse();
        send(2);
        await(() -> group.open().size() == 1);
        group.commitAll();
        assertThat(probe.read().as(ProduceResponse.parser()).getBaseOffset()).isZero();
    }

    @Test
    void whoCannotCommitHandsOverAllTheSame() throws Exception {
        PeerAddress successor = new PeerAddress("127.0.0.1", 2, 0);
        runtime.onLeaderStart(1);
        send(1);
        await(() -> group.open().size() == 1);
        runtime.handOver(successor).get(30, TimeUnit.SECONDS);
        assertThat(group.successor).isEqualTo(successor);
    }

    @Test
    void whoHandsOverLeasesNothingAnyMore() throws Exception {
        stoppedNanos = System.nanoTime();
        runtime.onLeaderStart(1);
        assertThat(receive()).isNotInstanceOf(Decision.Refused.class);
        runtime.handOver(new PeerAddress("127.0.0.1", 2, 0)).get(30, TimeUnit.SECONDS);
        assertThat(receive()).isInstanceOf(Decision.Refused.class);
    }

    @Test
    void leadershipLostInFlightIsAnUnknownOutcome() throws Exception {
        runtime.onLeaderStart(1);
        send(1);
        await(() -> group.open().size() == 1);
        runtime.onLeaderStop();
        assertThat(probe.read().failure().getOutcomeUnknown()).isTrue();
        assertThat(runtime.status().servingTerm()).isZero();
    }

    @Test
    void aLeaderWhomNobodyRelievedGoesOnInItsTermOnceItKnowsWhatBecameOfItsEntries() throws Exception {
        runtime.onLeaderStart(1);
        send(1);
        await(() -> group.open().size() == 1);
        runtime.onLeaderStop();
        assertThat(probe.read().failure().getOutcomeUnknown()).isTrue();
        runtime.onLeaderStart(1);
        send(2);
        assertThat(probe.read().code()).as("the first may yet be committed").isEqualTo(ErrorCode.NOT_LEADER);
        group.commitAll();
        await(() -> runtime.status().servingTerm() == 1);
        send(3);
        await(() -> group.open().size() == 1);
        group.commitAll();
        assertThat(probe.read().as(ProduceResponse.parser()).getBaseOffset()).isEqualTo(1);
    }

    @Test
    void isBusyAtItsBoundAndServesAgain() throws Exception {
        runtime.onLeaderStart(1);
        for (int i = 0; i < MAX_REQUESTS; i++) {
            send(i);
        }
        await(() -> runtime.waitingRequests() == MAX_REQUESTS);
        send(1_000);
        WireProbe.Reply busy = probe.read();
        assertThat(busy.code()).isEqualTo(ErrorCode.BUSY);
        assertThat(busy.failure().getRetryAfterMs()).isPositive();
        while (runtime.waitingRequests() > 0) {
            group.commitAll();
            Thread.onSpinWait();
        }
        for (int i = 0; i < MAX_REQUESTS; i++) {
            probe.read().as(ProduceResponse.parser());
        }
    }

    @Test
    void pollsWaitWithoutAThreadUntilSomethingIsStoredOrTheirTimeComes() throws Exception {
        runtime.onLeaderStart(1);
        poll(60_000);
        poll(60_000);
        await(() -> runtime.waitingRequests() == 2);
        poll(60_000); // beyond the bound of parked polls: answered at once
        assertThat(probe.read().as(FetchResponse.parser()).getEndOffset()).isZero();
        send(1);
        await(() -> group.open().size() == 1);
        group.commitAll();
        for (int i = 0; i < 3; i++) {
            assertThat(probe.read().failed()).isFalse();
        }
        poll(50);
        assertThat(probe.read().as(FetchResponse.parser()).getEndOffset()).isEqualTo(1);
    }

    @Test
    void pollsAreToldWhenLeadershipEnds() throws Exception {
        runtime.onLeaderStart(1);
        poll(60_000);
        await(() -> runtime.waitingRequests() == 1);
        runtime.onLeaderStop();
        assertThat(probe.read().code()).isEqualTo(ErrorCode.NOT_LEADER);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aTrimCutsTheLogOnceItIsAppliedAlsoWhenTheStateIsWrittenLate(boolean late) throws Exception {
        runtime.onLeaderStart(1);
        storeTime();
        storeTime();
        runtime.applyRetention(new Retention(-1, 0, 0), name -> true, Map::of);
        await(() -> group.open().size() == 1);
        assertThat(group.trimmedTo()).as("before it is committed").isZero();
        group.state().slow = late;
        group.commitAll();
        await(() -> group.trimmedTo() == 2);
    }

    @Test
    void batchesOfNoUseAreForgottenHoweverManyBeforeThemAreNeeded() throws Exception {
        int needed = 2_100;
        runtime.onLeaderStart(1);
        runtime.whileLeading(leader -> {
            for (int i = 0; i < needed; i++) {
                leader.leader().decideProduce(HeldBatches.timed(leader.nowMs() + 3_600_000), leader.nowMs());
            }
            leader.leader().decideProduce(HeldBatches.timed(leader.nowMs()), leader.nowMs());
        });
        await(() -> {
            group.commitAll();
            return runtime.status().pendingTimers() == needed;
        });
        assertThat(bodies()).isEqualTo(needed + 1);
        storeTime();
        runtime.applyRetention(new Retention(-1, 0, 0), name -> true, Map::of);
        await(() -> group.open().size() == 1);
        group.commitAll();
        runtime.applyRetention(new Retention(-1, 0, 0), name -> true, Map::of);
        await(() -> {
            group.commitAll();
            return bodies() == needed;
        });
    }

    @Test
    void theRetentionCheckRemovesExpiredPackedClaims() throws Exception {
        ClaimBatchRequest.Builder batch = ClaimBatchRequest.newBuilder().setGroup("g");
        batch.addClaimsBuilder().setKey("k").setOwner(1).setLeaseMs(1_000);
        runtime.onLeaderStart(1);
        runtime.whileLeading(leader -> leader.leader().decideClaimBatch(batch.build(), leader.nowMs()));
        await(() -> {
            group.commitAll();
            return hasPackedClaims();
        });
        runtime.onLeaderStop();
        votersTimeMs += 3_600_000;
        runtime.onLeaderStart(2);
        await(() -> {
            runtime.expireKeys(1_000);
            group.commitAll();
            return !hasPackedClaims();
        });
    }

    @Test
    void leasingStaysPausedWhileASlowTransferBeginsAndResumesIfItIsRefused() throws Exception {
        stoppedNanos = System.nanoTime();
        runtime.onLeaderStart(1);
        storeTime();
        group.transfer = new CompletableFuture<>();
        CompletableFuture<Void> handover = runtime.handOver(new PeerAddress("127.0.0.1", 2, 0));
        assertThat(receive()).isInstanceOf(Decision.Refused.class);

        stoppedNanos += TimeUnit.SECONDS.toNanos(1);
        assertThat(receive()).as("this lease would be lost with the leadership").isInstanceOf(Decision.Refused.class);

        group.transfer.completeExceptionally(new IllegalStateException("the successor lags"));
        await(handover::isDone);
        assertThat(receive()).isInstanceOf(Decision.Await.class);
    }

    private boolean hasPackedClaims() {
        return group.state().floor(new byte[] {0x3E}, new byte[] {0x3F}, (key, value) -> true);
    }

    /** Stored batches that are kept for other reasons than their place in the queue. */
    private int bodies() {
        int[] bodies = new int[1];
        group.state().scan(new byte[] {0x13}, new byte[] {0x14}, (key, value) -> ++bodies[0] > 0);
        return bodies[0];
    }

    private Decision<Received> receive() throws Exception {
        ReceiveRequest one =
                ReceiveRequest.newBuilder().setGroup("g").setMaxMessages(1).build();
        CompletableFuture<Decision<Received>> decided = new CompletableFuture<>();
        runtime.whileLeading(leader -> decided.complete(leader.leader().decideReceive(one, leader.nowMs())));
        return decided.get(30, TimeUnit.SECONDS);
    }

    private long storeTime() throws Exception {
        send(1);
        await(() -> group.open().size() == 1);
        group.commitAll();
        return probe.read().as(ProduceResponse.parser()).getStoreTimeMs();
    }

    private void handle(Call call) {
        if (call.api() == ApiKey.COMMIT_OFFSET) {
            var commit = call.header(CommitOffsetRequest.parser());
            runtime.submit(
                    call,
                    leader -> leader.settle(
                            call,
                            leader.leader().decideCommitOffset(commit, 0, leader.nowMs()),
                            offset -> CommitOffsetResponse.getDefaultInstance()));
            return;
        }
        if (call.api() == ApiKey.PRODUCE) {
            CheckedBatch batch = CheckedBatch.check(call.payload().nioBuffer(), 1 << 20);
            runtime.submit(
                    call,
                    leader -> leader.settle(call, leader.leader().decideProduce(batch, leader.nowMs()), produced -> {
                        counters.stored(1, 1);
                        return ProduceResponse.newBuilder()
                                .setBaseOffset(produced.baseOffset())
                                .setStoreTimeMs(produced.storeTimeMs())
                                .build();
                    }));
        } else {
            long deadline = System.nanoTime()
                    + TimeUnit.MILLISECONDS.toNanos(
                            call.header(FetchRequest.parser()).getMaxWaitMs());
            runtime.submit(call, leader -> {
                long end = leader.machine().endOffset();
                leader.attemptOrPark(new EndPoll(call, deadline, end));
            });
        }
    }

    private void send(int number) throws Exception {
        send(number, WireProbe.batch(BatchHeader.NO_PRODUCER, 0, new byte[] {(byte) number}));
    }

    private void sendInSequence(long producer, int sequence) throws Exception {
        send(sequence, WireProbe.batch(producer, sequence, new byte[] {(byte) sequence}));
    }

    private void send(int number, byte[] batch) throws Exception {
        probe.send(WireProbe.frame(
                ApiKey.PRODUCE.id(), 0, number, PingRequest.getDefaultInstance().toByteArray(), batch));
    }

    private void poll(int waitMs) throws Exception {
        byte[] header = FetchRequest.newBuilder().setMaxWaitMs(waitMs).build().toByteArray();
        probe.send(WireProbe.frame(ApiKey.FETCH.id(), 0, 0, header, new byte[0]));
    }

    private static void await(BooleanSupplier condition) {
        long deadline = System.nanoTime() + 30_000_000_000L;
        while (!condition.getAsBoolean()) {
            assertThat(System.nanoTime()).as("not within 30 s").isLessThan(deadline);
            Thread.onSpinWait();
        }
    }

    /** Waits until the end offset moves. */
    private record EndPoll(Call call, long deadlineNanos, long seen) implements Poll {
        @Override
        public long retryAtMs() {
            return Long.MAX_VALUE;
        }

        @Override
        public @Nullable String sharesFate() {
            return null;
        }

        @Override
        public Attempt attempt(LeaderContext leader, boolean last) {
            long end = leader.machine().endOffset();
            if (end == seen && !last) {
                return Attempt.WAITING;
            }
            call.answer(FetchResponse.newBuilder().setEndOffset(end).build());
            return Attempt.ANSWERED;
        }
    }
}
