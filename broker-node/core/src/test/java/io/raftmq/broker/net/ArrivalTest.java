package io.raftmq.broker.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.channel.embedded.EmbeddedChannel;
import io.raftmq.broker.api.Call;
import io.raftmq.broker.api.Caller;
import io.raftmq.broker.api.ResponseMemory;
import io.raftmq.client.wire.BadFrameException;
import io.raftmq.client.wire.ErrorCode;
import java.net.InetAddress;
import org.junit.jupiter.api.Test;

class ArrivalTest {
    private static final int BOUND = 1 << 20;

    private long now;
    private boolean known = true;
    private final ArrivalRoom room = new ArrivalRoom(BOUND, () -> now);
    private final RequestHandler handler = new RequestHandler() {
        @Override
        public void handle(Call call) {
            throw new AssertionError("no request is whole here");
        }

        @Override
        public boolean isStranger(Caller connection) {
            return !known;
        }
    };

    private final class Client {
        final EmbeddedChannel channel = new EmbeddedChannel();
        final Arrival arrival = new Arrival(
                new Connection(
                        channel,
                        InetAddress.getLoopbackAddress(),
                        new RequestMemory(BOUND),
                        new ResponseMemory(),
                        16,
                        BOUND),
                handler,
                room);

        Client() {
            channel.closeFuture().addListener(closed -> arrival.ended());
        }

        boolean begins(int bytes) {
            return arrival.begins(bytes, 1, 7);
        }
    }

    @Test
    void largeRequestsAreTakenWhileThereIsRoom() {
        Client first = new Client();
        Client second = new Client();
        Client third = new Client();
        assertThat(first.begins(BOUND / 2)).isTrue();
        assertThat(second.begins(BOUND / 2)).isTrue();
        assertThat(third.begins(Arrival.SMALL + 1)).isFalse();
        assertThat(third.begins(Arrival.SMALL)).as("small ones need none").isTrue();
        first.arrival.ended();
        assertThat(third.begins(BOUND / 2)).isTrue();
        second.channel.close();
        assertThat(first.begins(BOUND / 2)).isTrue();
    }

    @Test
    void whatIsLargerThanTheRoomHasItAlone() {
        assertThat(new Client().begins(BOUND + 1)).isTrue();
        assertThat(new Client().begins(Arrival.SMALL + 1)).isFalse();
    }

    @Test
    void whoIsSlowIsSentAwayOnceOthersNeedTheRoom() {
        Client slow = new Client();
        slow.begins(BOUND);
        now += Arrival.PATIENCE.toNanos() - 1;
        assertThat(new Client().begins(BOUND)).isFalse();
        assertThat(slow.channel.isOpen()).isTrue();
        now++;
        assertThat(new Client().begins(BOUND)).isFalse();
        assertThat(slow.channel.isOpen()).isFalse();
        assertThat(new Client().begins(BOUND)).isTrue();
    }

    @Test
    void whatAClosedConnectionSentLastTakesNoRoom() {
        Client gone = new Client();
        gone.channel.close();
        assertThat(gone.begins(BOUND)).isFalse();
        assertThat(new Client().begins(BOUND)).isTrue();
    }

    @Test
    void strangersHaveNothingLongToSay() {
        known = false;
        Client stranger = new Client();
        assertThat(stranger.begins(Arrival.SMALL)).isTrue();
        assertThatThrownBy(() -> stranger.begins(Arrival.SMALL + 1))
                .isInstanceOfSatisfying(BadFrameException.class, refusal -> {
                    assertThat(refusal.code()).isEqualTo(ErrorCode.UNAUTHENTICATED);
                    assertThat(refusal.correlationId()).isEqualTo(7);
                });
    }
}
