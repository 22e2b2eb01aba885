package io.raftmq.broker.access;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class WrongPasswordsTest {
    private long now;

    /** The clock may begin anywhere. */
    @ParameterizedTest
    @ValueSource(longs = {0, Long.MIN_VALUE, Long.MAX_VALUE - 1, -5})
    void anAddressIsRememberedForAWhile(long begin) throws Exception {
        now = begin;
        WrongPasswords wrong = new WrongPasswords(() -> now);
        InetAddress guesser = InetAddress.getByName("10.0.0.1");
        InetAddress other = InetAddress.getByName("10.0.0.2");
        assertThat(wrong.cameLatelyFrom(guesser)).isFalse();

        wrong.cameFrom(guesser);
        assertThat(wrong.cameLatelyFrom(guesser)).isTrue();
        assertThat(wrong.cameLatelyFrom(other)).isFalse();

        now += WrongPasswords.LATELY_NANOS;
        assertThat(wrong.cameLatelyFrom(guesser)).isFalse();
    }
}
