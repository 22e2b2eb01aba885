package io.raftmq.store.commitlog.read;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class RecentPlacesTest {
    private static final long LIFE_NANOS = 1_000;

    private long now;
    private final RecentPlaces places = new RecentPlaces(LIFE_NANOS, () -> now);

    @Test
    void aPlaceIsForgottenThoughItIsAskedFor() {
        places.add(4096);
        now += LIFE_NANOS - 1;
        assertThat(places.contains(4096)).isTrue();
        assertThat(places.contains(8192)).isFalse();

        now++;
        assertThat(places.contains(4096)).isFalse();
        places.add(4096);
        assertThat(places.contains(4096)).isTrue();
    }
}
