package io.raftmq.broker.monitor.stats;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.client.wire.proto.TrafficFigures;
import io.raftmq.client.wire.proto.TrafficReport;
import io.raftmq.client.wire.proto.TrafficRequest;
import io.raftmq.store.GroupId;
import java.time.LocalDate;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class TrafficMeterTest {
    private static final LocalDate DAY = LocalDate.of(2026, 1, 1);

    private final TrafficMeter meter = new TrafficMeter(0, DAY);
    private long nowMs;

    private void sample(long topic, long end, long consumed, long resets, long firstNew) {
        meter.record(
                new PartitionSample(
                        new GroupId(topic, 0), end, 0, 0, Map.of("g", new PartitionSample.Position(consumed, resets))),
                firstNew);
    }

    private void tick(LocalDate date) {
        nowMs += 10_000;
        meter.tick(nowMs, date);
    }

    private TrafficReport report(long topic, String group) {
        return meter.report(
                        TrafficRequest.newBuilder()
                                .setTopicUid(topic)
                                .setGroup(group)
                                .build(),
                        nowMs)
                .build();
    }

    @Test
    void aSteadyFlowHasItsRateInEveryWindowAndAgesOut() {
        for (int i = 1; i <= 400; i++) {
            sample(1, i * 500L, i * 200L, 0, 0);
            tick(DAY);
        }
        TrafficFigures stored = report(1, "").getStored();
        assertThat(List.of(stored.getMinute(), stored.getHour(), stored.getDay()))
                .allMatch(window -> window.getPerSecond() == 50);
        assertThat(stored.getMinute().getMessages()).isEqualTo(3_000);
        assertThat(report(1, "g").getConsumed().getMinute().getPerSecond()).isEqualTo(20);
        assertThat(report(2, "").getStored().getDay().getMessages()).isZero();

        for (int i = 0; i < 6; i++) {
            tick(DAY.plusDays(1));
        }
        stored = report(0, "").getStored();
        assertThat(stored.getMinute().getMessages()).isZero();
        assertThat(stored.getDay().getMessages()).isEqualTo(200_000);
        assertThat(stored.getTotalAtMidnight()).isEqualTo(200_000);
    }

    @Test
    void aNewLeaderCountsNeitherOldMessagesNorResets() {
        sample(1, 1_000, 400, 0, 990);
        sample(1, 1_000, 900, 1, 1_000);
        sample(1, 1_000, 905, 1, 1_000);

        TrafficReport report = report(1, "g");
        assertThat(report.getStored().getTotal()).isEqualTo(10);
        assertThat(report.getConsumed().getTotal()).isEqualTo(5);
        assertThat(report.getGroupsList()).containsExactly("g");
        assertThat(report(0, "g").getTopicUidsList()).containsExactly(1L);
    }

    @Test
    void longDepartedGroupsCountOnlyInTheirTopic() {
        int groups = TrafficMeter.MAX_DEPARTED + 11;
        for (int i = 0; i < groups; i++) {
            meter.record(
                    new PartitionSample(
                            new GroupId(1, 0), 1, 0, 0, Map.of("g" + i, new PartitionSample.Position(1, 0))),
                    0);
            meter.forget(topic -> false, group -> group.startsWith("g"));
            meter.retain(id -> false);
            tick(DAY);
        }
        assertThat(report(1, "g9").getConsumed().getDay().getMessages()).isZero();
        assertThat(report(1, "g10").getConsumed().getDay().getMessages()).isEqualTo(1);
        assertThat(report(1, "").getConsumed().getDay().getMessages()).isEqualTo(groups);
    }

    @Test
    void deletedTopicsAndGroupsLoseTheirSeriesButStayInTheTotals() {
        for (long topic = 1; topic <= 3; topic++) {
            sample(topic, 10, 10, 0, 0);
        }
        meter.retain(id -> id.topicUid() == 3);

        meter.forget(topic -> topic == 1, group -> true);
        assertThat(report(1, "").getStored().getDay().getMessages()).isZero();
        assertThat(report(0, "g").getConsumed().getDay().getMessages()).isEqualTo(20);

        meter.forget(topic -> false, group -> false);
        assertThat(report(2, "g").getConsumed().getDay().getMessages()).isZero();
        assertThat(report(3, "g").getConsumed().getDay().getMessages())
                .as("an unregistered group with an offset")
                .isEqualTo(10);
        assertThat(report(2, "").getStored().getDay().getMessages()).isEqualTo(10);
        assertThat(report(0, "").getConsumed().getDay().getMessages()).isEqualTo(30);
    }
}
