package io.raftmq.broker.request.quota;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class HeldReadersTest {
    private final HeldReaders held = new HeldReaders();

    @Test
    void pausesEndInTheirOrderWhereTheClockWraps() {
        long now = Long.MAX_VALUE - 10;
        held.add(now, 20);
        held.add(now, 5);
        assertThat(held.count(now + 4)).isEqualTo(2);
        assertThat(held.count(now + 5)).isEqualTo(1);
        assertThat(held.count(now + 20)).isZero();
    }

    @Test
    void onlySoManyAreKept() {
        for (int reader = 0; reader <= HeldReaders.MOST; reader++) {
            held.add(0, 1);
        }
        assertThat(held.count(0)).isEqualTo(HeldReaders.MOST);
    }
}
