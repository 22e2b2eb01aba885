package io.raftmq.broker.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.client.wire.proto.StartFrom;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GroupStartTest {
    @ParameterizedTest
    @CsvSource({
        "true, false, 0, 1073741823, START_EARLIEST",
        "true, false, 0, 1073741824, START_TIME",
        "true, false, 1, 100, START_TIME",
        "false, false, 0, 100, START_TIME",
        "false, true, 1, 100, START_EARLIEST"
    })
    void latestMeansTheTimeOfTheSubscriptionUnlessThePartitionIsYoungOrNew(
            boolean rocketMq, boolean awaited, long logStart, long bytes, StartFrom expected) {
        GroupStart start = new GroupStart(StartFrom.START_LATEST, 0, rocketMq).subscribedAt(5);

        assertThat(GroupStart.of(start.request().build()).in(awaited, logStart, bytes))
                .isEqualTo(expected);
    }
}
