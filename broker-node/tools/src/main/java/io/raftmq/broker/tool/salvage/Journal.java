package io.raftmq.broker.tool.salvage;

import io.raftmq.broker.tool.migrate.Target;
import io.raftmq.broker.tool.migrate.TargetPartition;
import io.raftmq.client.TopicSettings;
import io.raftmq.client.wire.MessageRecord;
import io.raftmq.client.wire.proto.FetchOffsetResponse;
import io.raftmq.client.wire.text.Durations;
import io.raftmq.store.state.ScratchTables;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Which messages earlier runs have sent. It is a topic, so that it serves runs on any host, and outlives the copies and their
 * dedupe keys. A record is a {@link State}'s ordinal in one byte, followed by fingerprints.
 */
final class Journal {
    static final String TOPIC = "raftmq-salvage";

    /** The order is part of the format. */
    enum State {
        UNSENT,
        /** Written before a send: the cluster may have the message. */
        IN_DOUBT,
        SENT
    }

    private final Target target;
    private final ScratchTables.Table states;
    private @Nullable TargetPartition partition;
    private State unlisted = State.UNSENT;

    Journal(Target target, ScratchTables.Table states) {
        this.target = target;
        this.states = states;
        target.admin().describeTopic(TOPIC).ifPresent(topic -> {
            TargetPartition stored = new TargetPartition(target, topic, 0);
            FetchOffsetResponse bounds = stored.bounds();
            unlisted = bounds.getLogStartOffset() > 0 ? State.IN_DOUBT : State.UNSENT;
            stored.scan(bounds.getLogStartOffset(), bounds.getEndOffset(), false, (offset, record) -> {
                read(offset, record.body());
                return true;
            });
        });
    }

    private void read(long offset, byte[] record) {
        if (record.length % Stranded.FINGERPRINT_BYTES != 1 || record[0] < 0 || record[0] >= State.values().length) {
            throw new IllegalStateException("offset " + offset + " of topic " + TOPIC
                    + " is no record of this command: trim the topic past it");
        }
        for (int at = 1; at < record.length; at += Stranded.FINGERPRINT_BYTES) {
            byte[] fingerprint = Arrays.copyOfRange(record, at, at + Stranded.FINGERPRINT_BYTES);
            if (stateOf(fingerprint) != State.SENT) {
                states.put(fingerprint, new byte[] {record[0]});
            }
        }
    }

    /** As of the start of this run. */
    State stateOf(Stranded message) {
        return stateOf(HexFormat.of().parseHex(message.fingerprint()));
    }

    private State stateOf(byte[] fingerprint) {
        byte[] state = states.reader().get(fingerprint);
        return state == null ? unlisted : State.values()[state[0]];
    }

    void append(State state, List<Stranded> messages) {
        ByteBuffer record = ByteBuffer.allocate(1 + messages.size() * Stranded.FINGERPRINT_BYTES)
                .put((byte) state.ordinal());
        messages.forEach(message -> record.put(HexFormat.of().parseHex(message.fingerprint())));
        if (partition == null) {
            partition = target.firstPartition(TOPIC, TopicSettings.defaults().withRetention(Durations.UNLIMITED));
        }
        partition.send(List.of(MessageRecord.ofBody(System.currentTimeMillis(), record.array())));
    }
}
