package io.raftmq.broker.gateway.remoting.pop;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.broker.gateway.remoting.codec.PopReceipt;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PopWindowTest {
    private static final int INVISIBLE_MS = 10_000;

    private final PopWindow window = new PopWindow();

    @ParameterizedTest
    @CsvSource({"1, 400, 12", "1, 6000, 1", "20, 9000, 20", "20, 100, 900"})
    void aSteadyListenerIsKeptBusyAndFinishesEverythingInTime(int threads, int jobMs, int leastPrefetch) {
        window.setPool(new PopWindow.Pool(threads, 1));
        List<Long> deliveredMs = new ArrayList<>();
        int finished = 0;
        int mostHeld = 0;
        for (long nowMs = 0; nowMs < 200L * jobMs; nowMs += jobMs) {
            while (window.room() > 0) {
                window.delivered(List.of(receipt(deliveredMs.size())), List.of(), INVISIBLE_MS, nowMs);
                deliveredMs.add(nowMs);
            }
            mostHeld = Math.max(mostHeld, deliveredMs.size() - finished);
            for (int thread = 0; thread < threads; thread++) {
                assertThat(nowMs + jobMs - deliveredMs.get(finished)).isLessThan(INVISIBLE_MS);
                window.finished(receipt(finished++), nowMs + jobMs);
            }
        }
        assertThat(mostHeld).isGreaterThanOrEqualTo(leastPrefetch);
    }

    @Test
    void aSuspectHasBegunOnlyOnceAThreadIsFreeForIt() {
        window.setPool(new PopWindow.Pool(2, 1));
        window.recount(OptionalInt.of(1)); // an expired message is still in the listener
        window.delivered(List.of(receipt(0), receipt(1), receipt(2)), List.of(0L, 1L, 2L), INVISIBLE_MS, 0);
        assertThat(begun(0)).containsExactly(0L);

        window.finished(receipt(0), 1_000);
        assertThat(begun(1_000)).containsExactly(1L);

        window.finished(receipt(1), INVISIBLE_MS);
        assertThat(begun(INVISIBLE_MS))
                .as("the client drops an expired message")
                .isEmpty();
    }

    @Test
    void aConsumerWhoseCountHasLeakedRecovers() {
        window.delivered(List.of(receipt(0)), List.of(), INVISIBLE_MS, 0);
        window.recount(OptionalInt.of(50));
        window.forgetExpired(INVISIBLE_MS);
        assertThat(window.room()).isNotPositive();

        window.forgetExpired(100_000);
        assertThat(window.room()).isOne();
        window.delivered(List.of(receipt(1)), List.of(), INVISIBLE_MS, 100_000);
        assertThat(window.room()).isNotPositive();
        window.finished(receipt(1), 100_100);
        assertThat(window.room()).isPositive();
    }

    @ParameterizedTest
    @CsvSource({"1, 3000, true", "2, 3000, false", "0, 500, false", "0, 9900, false"})
    void anUnansweredMessageIsChargedOnlyIfItCannotHaveWaited(int reported, long nowMs, boolean charged) {
        PopReceipt last = new PopReceipt(PopReceipt.Kind.LAST, 1, 0, 2, 1);
        window.setPool(new PopWindow.Pool(1, 1));
        window.delivered(List.of(receipt(0), receipt(1), last), List.of(1L), INVISIBLE_MS, 0);

        List<PopReceipt> renewed = new ArrayList<>();
        window.confirm(window.unanswered(nowMs), reported, nowMs, (receipt, leftMs) -> renewed.add(receipt));

        assertThat(begun(nowMs)).isEqualTo(charged ? List.of(1L) : List.of());
        assertThat(window.forgetExpired(INVISIBLE_MS))
                .isEqualTo(renewed)
                .isEqualTo(charged ? List.of(last) : List.of());
    }

    private List<Long> begun(long nowMs) {
        List<Long> offsets = new ArrayList<>();
        window.takeBegun(nowMs, (receipt, leftMs) -> offsets.add(receipt.offset()));
        return offsets;
    }

    private static PopReceipt receipt(long offset) {
        return new PopReceipt(PopReceipt.Kind.PUSH, 1, 0, offset, 1);
    }
}
