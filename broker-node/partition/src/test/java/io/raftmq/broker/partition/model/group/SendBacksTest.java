package io.raftmq.broker.partition.model.group;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import org.junit.jupiter.api.Test;

class SendBacksTest {
    private static final SendBacks.Target RETRIES = new SendBacks.Target(-7, 5, 0, true);

    @Test
    void mergedEntriesNeverPassALostRetryAndGoBackLittleFurther() {
        long[] offsets = new Random(1).longs(2_000, 0, 1_000_000_000).sorted().toArray();
        SendBacks sent = SendBacks.NONE;
        for (int position = 0; position < offsets.length; position++) {
            sent = sent.with(new SendBacks.Entry(offsets[position], RETRIES, position));
        }
        sent = ClassicMarks.parse(ClassicMarks.NONE.withSendBacks(sent).text()).sendBacks();
        assertThat(sent.text().length()).isLessThan(600);
        long latest = offsets[offsets.length - 1];
        for (int position = 0; position < offsets.length; position++) {
            long cut = position;
            assertThat(sent.firstOffset(entry -> entry.target().equals(RETRIES) && entry.position() >= cut)
                            .orElseThrow())
                    .isBetween(latest - 4 * (latest - offsets[position]), offsets[position]);
        }
    }

    @Test
    void repeatsOfOneMessageDisplaceNothing() {
        SendBacks sent = SendBacks.NONE.with(new SendBacks.Entry(3, RETRIES, 0));
        for (int position = 1; position < 200; position++) {
            sent = sent.with(new SendBacks.Entry(9, RETRIES, position));
        }
        assertThat(sent.firstOffset(entry -> true)).hasValue(3);
        assertThat(sent.firstOffset(entry -> entry.position() >= 199)).hasValue(9);
    }
}
