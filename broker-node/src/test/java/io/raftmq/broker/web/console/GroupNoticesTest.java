package io.raftmq.broker.web.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.broker.monitor.stats.Backlog;
import io.raftmq.broker.monitor.stats.GroupStats;
import io.raftmq.broker.monitor.stats.Rates;
import io.raftmq.broker.web.console.view.GroupNotices;
import io.raftmq.meta.model.MetadataImage;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GroupNoticesTest {
    @ParameterizedTest
    @CsvSource({
        "false, 5, 2, 10, 1,",
        "true, 0, 0, 900, 0, advice.pausedGroup",
        "false, 5, 90, 90, 40, advice.stuckGroup",
        "false, 0, 0, 900, 0, problem.idleAdvice",
        "false, 5, 2, 900, 40, problem.lagAdvice"
    })
    void theAdviceFollowsTheCause(
            boolean paused, long inFlight, double held, double behind, double rate, String advice) {
        Backlog backlog = new Backlog(100, 100 - inFlight, inFlight, 0, 0, 0, 0, behind, behind, held);
        GroupStats group =
                new GroupStats("billing", Optional.empty(), List.of(), true, backlog, new Rates(0, 0, rate, 0), paused);

        assertThat(GroupNotices.of(group, MetadataImage.EMPTY)
                        .map(notice -> notice.advice().text()))
                .isEqualTo(Optional.ofNullable(advice));
    }
}
