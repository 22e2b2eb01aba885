package io.raftmq.store.raft;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.entity.PeerId;
import io.raftmq.store.GroupId;
import io.raftmq.store.state.StateStore;
import io.raftmq.store.state.StateStoreSamples;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Samples for the release fixtures: configuration entries, stable and joint, and the snapshot mark. */
public final class MembershipSamples {
    private static final GroupId GROUP = new GroupId(1, 2);
    private static final byte MARK_KIND = 2;
    private static final GroupConfiguration STABLE = new GroupConfiguration(
            5, 1, peers("10.0.0.1:9712", "10.0.0.2:9712:1", "mq3.example.com:9712"), List.of(), List.of(), List.of());
    private static final GroupConfiguration JOINT = new GroupConfiguration(
            1L << 40,
            2,
            peers("10.0.0.1:9712", "10.0.0.4:9712:8"),
            peers("10.0.0.5:9712"),
            STABLE.voters(),
            peers("10.0.0.4:9712:8"));
    private static final SnapshotMark MARK = new SnapshotMark(STABLE, 77);

    private MembershipSamples() {}

    public static Map<String, byte[]> write(Path scratch) {
        try (StateStore store = StateStoreSamples.open(scratch)) {
            store.writeLocal(GROUP, MARK::write);
            return Map.of(
                    "configuration.stable", ConfigurationCodec.encode(STABLE),
                    "configuration.joint", ConfigurationCodec.encode(JOINT),
                    "snapshot-mark", Objects.requireNonNull(store.readLocal(GROUP, MARK_KIND, 0)));
        }
    }

    public static void verify(Map<String, byte[]> stored, Path scratch) {
        assertThat(ConfigurationCodec.decode(ByteBuffer.wrap(stored.get("configuration.stable"))))
                .isEqualTo(STABLE);
        assertThat(ConfigurationCodec.decode(ByteBuffer.wrap(stored.get("configuration.joint"))))
                .isEqualTo(JOINT);
        try (StateStore store = StateStoreSamples.open(scratch)) {
            byte[] mark = Objects.requireNonNull(stored.get("snapshot-mark"));
            store.writeLocal(GROUP, changes -> changes.put(MARK_KIND, 0, mark));
            assertThat(SnapshotMark.read(store, GROUP)).isEqualTo(MARK);
        }
    }

    private static List<PeerId> peers(String... names) {
        return GroupConfiguration.parsed(List.of(names));
    }
}
