package io.raftmq.broker.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.raftmq.broker.api.Recipient;
import io.raftmq.broker.api.ResponseMemory;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StalledReaderCloserTest {
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void whileOthersWaitOnlyAConnectionWhoseBytesLeaveStaysOpen(boolean reads) {
        ResponseMemory budget = new ResponseMemory();
        budget.limitTo(1_000);
        EmbeddedChannel channel = new EmbeddedChannel();
        channel.freezeTime();
        StalledReaderCloser.watch(channel, new Recipient(budget, 1))
                .newReservation()
                .sending(800);
        assertThat(new Recipient(budget, 1).newReservation().add(800, "pull", 0))
                .isNotDone();
        for (int second = 0; second < 15 && channel.isOpen(); second++) {
            var unused = channel.write(Unpooled.wrappedBuffer(new byte[8_192]));
            if (reads) {
                channel.flush();
            }
            channel.advanceTimeBy(1, TimeUnit.SECONDS);
            channel.runScheduledPendingTasks();
        }
        assertThat(channel.isOpen()).isEqualTo(reads);
        channel.finishAndReleaseAll();
    }
}
