package io.raftmq.broker.partition.state;

import io.raftmq.broker.partition.format.StateKeys;
import io.raftmq.broker.partition.format.layout.DormantLayout;
import io.raftmq.store.StateReader;
import io.raftmq.store.StateReader.Visitor;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Narrows the scans of whole tables, whose keys begin with a group's number, to some groups. Other reads are not narrowed. */
abstract class GroupRows implements StateReader {
    private final StateReader all;

    private GroupRows(StateReader all) {
        this.all = all;
    }

    static StateReader of(int group, StateReader state) {
        return new GroupRows(state) {
            @Override
            public void scan(byte[] from, byte[] to, Visitor visitor) {
                state.scan(DormantLayout.key(from[0], group), DormantLayout.key(from[0], group + 1), visitor);
            }
        };
    }

    static StateReader without(Set<Integer> groups, StateReader state) {
        return new GroupRows(state) {
            @Override
            public void scan(byte[] from, byte[] to, Visitor visitor) {
                state.scan(
                        from, to, (key, value) -> groups.contains(StateKeys.groupOf(key)) || visitor.visit(key, value));
            }
        };
    }

    @Override
    public byte @Nullable [] get(byte[] key) {
        return all.get(key);
    }

    @Override
    public boolean floor(byte[] from, byte[] key, Visitor visitor) {
        return all.floor(from, key, visitor);
    }
}
