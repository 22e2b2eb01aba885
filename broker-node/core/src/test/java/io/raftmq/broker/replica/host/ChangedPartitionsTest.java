package io.raftmq.broker.replica.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.raftmq.meta.model.MetadataImage;
import io.raftmq.store.GroupId;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ChangedPartitionsTest {
    private static final GroupId FIRST = new GroupId(1, 0);
    private static final GroupId SECOND = new GroupId(1, 1);

    private final ChangedPartitions changed = new ChangedPartitions(() -> Stream.of(FIRST, SECOND));

    @Test
    void betweenFullScansOnlyMarkedPartitionsAreChecked() {
        assertThat(round(1, 0)).containsExactly(FIRST, SECOND);
        changed.round(MetadataImage.EMPTY, 1, 1, ids -> changed.mark(SECOND));
        assertThat(round(1, 2)).containsExactly(SECOND);
        assertThat(round(1, 3)).isEmpty();
        assertThat(round(1, ChangedPartitions.FULL_SCAN_EVERY.toNanos())).containsExactly(FIRST, SECOND);
    }

    @Test
    void allAreCheckedAfterARegistrationAndAfterAFailedRound() {
        round(0, 0);
        assertThat(round(1, 1)).containsExactly(FIRST, SECOND);
        assertThatIllegalStateException()
                .isThrownBy(() -> changed.round(MetadataImage.EMPTY, 1, 2, ids -> {
                    throw new IllegalStateException();
                }));
        assertThat(round(1, 3)).containsExactly(FIRST, SECOND);
    }

    private List<GroupId> round(long epoch, long nowNanos) {
        List<GroupId> checked = new ArrayList<>();
        changed.round(MetadataImage.EMPTY, epoch, nowNanos, checked::addAll);
        return checked;
    }
}
