package io.raftmq.broker.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.broker.partition.decide.common.Decision;
import io.raftmq.broker.partition.model.CheckedBatch;
import io.raftmq.broker.partition.model.dedupe.RecentSend;
import io.raftmq.broker.partition.model.held.HeldAccess;
import io.raftmq.broker.partition.result.Produced;
import io.raftmq.client.wire.BatchKind;
import io.raftmq.client.wire.proto.EndTransactionRequest;
import io.raftmq.client.wire.proto.GatewayRetryKey;
import io.raftmq.client.wire.proto.GatewayRetryRequest;
import io.raftmq.client.wire.proto.GatewayRetryRequest.Action;
import io.raftmq.client.wire.proto.GatewayRetryResponse;
import io.raftmq.client.wire.proto.GatewayRetryResult.Verdict;
import io.raftmq.client.wire.proto.TransactionDecision;
import io.raftmq.client.wire.proto.TransactionEnd;
import io.raftmq.client.wire.proto.TransactionTerms;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RetryKeysTest {
    private static final int EXACT = 0;
    private final TestPartition p = new TestPartition();

    @Test
    void aNewLeaderKnowsEachSendOfABatch() {
        p.produce(4);
        GatewayRetryRequest.Builder keys = request(Action.STORE, EXACT);
        keys.addKeysBuilder(0).setLow(2).setMessages(3);
        p.committed(store(TestBatches.plain(4), keys));
        p.reload();
        p.leader = p.machine.startLeading(++p.term);
        keys.addKeysBuilder().setLow(3).setMessages(1);

        assertThat(p.committed(decide(keys)).getResultsList())
                .map(result -> result.getVerdict() + " " + result.getPosition())
                .containsExactly("RETRY 4", "RETRY 7", "NEW 0");
    }

    @Test
    void aRetrySharesTheFateOfAFirstCopyInFlight() {
        var first = p.waiting(store(TestBatches.plain(1), request(Action.STORE, EXACT)));
        assertThat(p.waiting(decide(request(Action.STORE, EXACT))).entry()).isSameAs(first.entry());

        p.leaderChange();
        assertThat(decide(request(Action.STORE, EXACT))).isNull();
    }

    @Test
    void keysExpireAndLeaveNoRows() {
        stored(TestBatches.plain(1), EXACT);
        assertThat(p.machine.claims() + p.machine.dedupeKeys()).isZero();
        p.now += RecentSend.KEPT_MS - 1;
        p.committed(p.leader.keyExpiry().decide(1_000, p.now));
        assertThat(verdict(request(Action.STORE, EXACT))).isEqualTo(Verdict.RETRY);
        assertThat(p.state.dump().keySet()).anyMatch(key -> key.startsWith("37"));

        p.now++;
        assertThat(decide(request(Action.STORE, EXACT))).isNull();
        p.committed(p.leader.keyExpiry().decide(1_000, p.now));
        assertThat(p.state.dump().keySet()).noneMatch(key -> key.startsWith("36") || key.startsWith("37"));
    }

    @Test
    void belowLevel4SendsAreStoredWithoutKeys() {
        p.featureLevel = 3;
        stored(TestBatches.plain(1), EXACT);

        assertThat(stored(TestBatches.plain(1), EXACT).baseOffset()).isOne();
    }

    @Test
    void aLostMessageIsStoredAgain() {
        stored(TestBatches.plain(1), EXACT);

        assertThat(p.leader.retryKeys().decide(request(Action.STORE, EXACT).build(), message -> true, p.now))
                .isNull();
    }

    @ParameterizedTest
    @CsvSource({
        "TRANSACTION_COMMIT,0,0,RETRY",
        "TRANSACTION_ROLLBACK,0,0,NEW",
        "TRANSACTION_COMMIT,1,2,REUSED",
        "TRANSACTION_ROLLBACK,1,2,NEW"
    })
    void anEndedTransactionSwallowsNoNewOne(TransactionDecision decision, int first, int second, Verdict expected) {
        long id = stored(TestBatches.half(1), first).heldId();
        p.committed(p.leader.decideEnd(
                EndTransactionRequest.newBuilder()
                        .setProducerGroup("g")
                        .addEnds(TransactionEnd.newBuilder().setId(id).setDecision(decision))
                        .build(),
                HeldAccess.ALL,
                p.now));

        assertThat(verdict(request(Action.FIND, second).addFailedNodes(first))).isEqualTo(expected);
    }

    @Test
    void aRecalledMessageCanBeSentAgain() {
        long id = stored(HeldBatches.timed(p.now + 9_000), 1).heldId();
        p.committed(p.leader.decideCancelTimer(id, HeldAccess.ALL, p.now));

        assertThat(verdict(request(Action.FIND, 2).addFailedNodes(1))).isEqualTo(Verdict.REUSED);
    }

    @Test
    void anUnchangedMessageIsARetryOnceForEachFailure() {
        stored(TestBatches.plain(1), 1);
        assertThat(verdict(request(Action.STORE, 2))).isEqualTo(Verdict.UNSURE);
        assertThat(verdict(request(Action.FIND, 2).addFailedNodes(9))).isEqualTo(Verdict.UNSURE);
        assertThat(verdict(request(Action.FIND, 2).addFailedNodes(1))).isEqualTo(Verdict.RETRY);
        verdict(request(Action.MARK_UNANSWERED, 1));
        assertThat(verdict(request(Action.FIND, 3).addFailedNodes(1))).isEqualTo(Verdict.UNSURE);
        verdict(request(Action.MARK_UNANSWERED, 2));
        assertThat(verdict(request(Action.FIND, 3))).isEqualTo(Verdict.RETRY);
    }

    @Test
    void aMessageThatWasReusedIsNeverARetry() {
        stored(TestBatches.plain(1), 1);
        assertThat(verdict(request(Action.DECIDE, 2))).isEqualTo(Verdict.REUSED);
        verdict(request(Action.MARK_UNANSWERED, 1));

        assertThat(verdict(request(Action.FIND, 3).addFailedNodes(1))).isEqualTo(Verdict.REUSED);
    }

    @Test
    void aLateRepeatIsNoRetry() {
        stored(TestBatches.plain(1), 1);
        p.now += 5_001;

        assertThat(verdict(request(Action.FIND, 2).addFailedNodes(1))).isEqualTo(Verdict.REUSED);
    }

    @Test
    void anAttemptThatArrivesAfterItsRetryIsNotStored() {
        assertThat(verdict(request(Action.FIND, 2))).isEqualTo(Verdict.NEW);

        assertThat(verdict(request(Action.STORE, 1))).isEqualTo(Verdict.OVERTAKEN);
        assertThat(decide(request(Action.STORE, 2))).isNull();
    }

    /** Attempt n comes through node n. */
    private static GatewayRetryRequest.Builder request(Action action, int attempt) {
        return GatewayRetryRequest.newBuilder()
                .setAction(action)
                .setNode(attempt)
                .addKeys(GatewayRetryKey.newBuilder().setLow(1).setMessages(1).setAttempt(attempt));
    }

    private Decision<GatewayRetryResponse> decide(GatewayRetryRequest.Builder request) {
        return p.leader.retryKeys().decide(request.build(), message -> false, p.now);
    }

    private Verdict verdict(GatewayRetryRequest.Builder request) {
        return p.committed(decide(request)).getResults(0).getVerdict();
    }

    private Produced stored(CheckedBatch batch, int attempt) {
        return p.committed(store(batch, request(Action.STORE, attempt)));
    }

    private Decision<Produced> store(CheckedBatch batch, GatewayRetryRequest.Builder keys) {
        assertThat(decide(keys)).isNull();
        TransactionTerms terms = batch.header().kind() == BatchKind.HALF
                ? TransactionTerms.newBuilder().setProducerGroup("g").build()
                : null;
        return p.leader.decideSend(batch, terms, 1_000, "shop", message -> false, keys.build(), p.now);
    }
}
