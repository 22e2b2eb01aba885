package io.raftmq.store.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.junit.jupiter.api.Test;

class ActiveGroupsTest {
    @Test
    void aGroupIsVisitedOnlyWhileItHasWork() {
        ActiveGroups<String> groups = new ActiveGroups<>("working"::equals);
        groups.wake("done");
        groups.scan(List.of("working", "idle"));
        List<String> visited = new ArrayList<>();
        groups.visit(visited::add);
        groups.visit(visited::add);
        assertThat(visited).containsExactlyInAnyOrder("done", "working", "working");
    }

    @Test
    void workThatArrivesWhileAGroupIsDroppedIsNotLost() {
        Iterator<Boolean> hasWork = List.of(false, true).iterator();
        ActiveGroups<String> groups = new ActiveGroups<>(group -> !hasWork.hasNext() || hasWork.next());
        groups.wake("group");
        groups.visit(group -> {});
        assertThat(groups.view()).containsExactly("group");
    }
}
