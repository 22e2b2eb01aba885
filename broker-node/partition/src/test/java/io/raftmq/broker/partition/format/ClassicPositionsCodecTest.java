package io.raftmq.broker.partition.format;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.broker.partition.format.layout.DormantLayout;
import io.raftmq.broker.partition.model.group.ClassicMarks;
import io.raftmq.broker.partition.model.group.ClassicQueue;
import io.raftmq.broker.partition.model.group.CommittedOffset;
import io.raftmq.broker.partition.model.group.DormantGroup;
import io.raftmq.broker.partition.model.group.ResetFollowers;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ClassicPositionsCodecTest {
    private static final ClassicMarks MARKS = ClassicMarks.NONE
            .withFirstPulled(0)
            .withFollowers(
                    new ResetFollowers(3, ResetFollowers.UNBOUNDED, 9, List.of(Integer.MAX_VALUE, Integer.MIN_VALUE)))
            .withUnrenewed(Map.of(-3, 25_000L, 4, 1L));
    private static final CommittedOffset STORED = new ClassicQueue(40, 1, false, "a", MARKS).stored();

    @Test
    void theyAreNotInTheNoteAndSurviveAReset() {
        assertThat(STORED.metadata()).isEqualTo("current;a");
        assertThat(ClassicQueue.of(STORED.resetTo(2).skippingResets(1).at(3)).marks())
                .isEqualTo(MARKS);
    }

    @Test
    void aDormantGroupKeepsThem() {
        DormantGroup group = new DormantGroup("g", 1, 2, 40, STORED, 3, 4, 5, 6, 7, 8, 9);
        assertThat(DormantLayout.summary(new byte[] {0x70, 'g'}, DormantLayout.value(group)))
                .isEqualTo(group);
    }
}
