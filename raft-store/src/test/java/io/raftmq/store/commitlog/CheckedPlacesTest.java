package io.raftmq.store.commitlog;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class CheckedPlacesTest {

    private long now;
    private final CheckedPlaces checked = new CheckedPlaces(() -> now);

    @Test
    void aCheckEndsThoughItIsAskedFor() {
        checked.add(4096);
        now += CheckedPlaces.LIFE_NANOS - 1;
        assertThat(checked.contains(4096)).isTrue();
        assertThat(checked.contains(8192)).isFalse();

        now++;
        assertThat(checked.contains(4096)).isFalse();
        checked.add(4096);
        assertThat(checked.contains(4096)).isTrue();
    }
}
