package io.raftmq.store.state;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.store.GroupId;
import io.raftmq.store.StateBatch;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/** Samples for the release fixtures: the stream that carries a state to a peer, and the keys of the store in RocksDB. */
public final class StateStoreSamples {
    private static final GroupId GROUP = new GroupId(1L << 40, 2);
    private static final Applied APPLIED = new Applied(77, 4);
    private static final Map<String, String> CONTENT = Map.of("a", "1", "empty", "", "long", "value".repeat(40));

    private StateStoreSamples() {}

    public static Map<String, byte[]> write(Path scratch) {
        Map<String, byte[]> samples = new TreeMap<>();
        samples.put("stream", stream(scratch));
        samples.put("key.format", StateKeys.FORMAT);
        samples.put("key.generation", StateKeys.ofGroup(StateKeys.GENERATION, GROUP));
        samples.put("key.erasing", StateKeys.ofGroup(StateKeys.ERASING, GROUP));
        samples.put("key.local", StateKeys.local(GROUP, (byte) 1, 99));
        samples.put("key.applied", StateKeys.applied(GROUP, 5));
        samples.put("key.state", StateKeys.join(StateKeys.prefix(GROUP, 5), "key".getBytes(UTF_8)));
        samples.put("value.applied", APPLIED.encoded());
        return samples;
    }

    public static void verify(Map<String, byte[]> stored) throws IOException {
        Map<String, String> content = new TreeMap<>();
        StateStream.Header header = StateFile.read(
                new ByteArrayInputStream(Objects.requireNonNull(stored.get("stream"))),
                (key, value) -> content.put(new String(key, UTF_8), new String(value, UTF_8)));
        assertThat(header).isEqualTo(new StateStream.Header(GROUP, APPLIED.index(), APPLIED.term()));
        assertThat(content).isEqualTo(CONTENT);
        for (String key : List.of("key.generation", "key.erasing", "key.local", "key.applied", "key.state")) {
            assertThat(StateKeys.groupOf(Objects.requireNonNull(stored.get(key))))
                    .as(key)
                    .isEqualTo(GROUP);
        }
        assertThat(StateKeys.localIndexOf(Objects.requireNonNull(stored.get("key.local"))))
                .isEqualTo(99);
        assertThat(Applied.decoded(stored.get("value.applied"))).isEqualTo(APPLIED);
    }

    /** A small store in that directory. */
    public static StateStore open(Path directory) {
        return StateStore.open(new StateOptions(directory, 1 << 20, 4 << 20), (what, cause) -> {}, () -> {});
    }

    private static byte[] stream(Path scratch) {
        try (StateStore store = open(scratch)) {
            try (StateBatch batch = store.group(GROUP).newBatch()) {
                CONTENT.forEach((key, value) -> batch.put(key.getBytes(UTF_8), value.getBytes(UTF_8)));
                batch.commit(APPLIED.index(), APPLIED.term());
            }
            ByteArrayOutputStream stream = new ByteArrayOutputStream();
            try (StateExport export = new StateExport(store.group(GROUP).snapshot())) {
                for (ByteBuffer part = export.read(0, 100);
                        part.hasRemaining();
                        part = export.read(stream.size(), 100)) {
                    byte[] bytes = new byte[part.remaining()];
                    part.get(bytes);
                    stream.writeBytes(bytes);
                }
            }
            return stream.toByteArray();
        }
    }
}
