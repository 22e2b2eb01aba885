package io.raftmq.chaos.release;

import io.raftmq.broker.cluster.identity.IdentitySamples;
import io.raftmq.broker.partition.ClassicNoteSamples;
import io.raftmq.broker.partition.Level3StateSamples;
import io.raftmq.broker.partition.Level4StateSamples;
import io.raftmq.broker.partition.Level5StateSamples;
import io.raftmq.broker.partition.LiteStateSamples;
import io.raftmq.broker.partition.PartitionStateSamples;
import io.raftmq.broker.partition.TakeoverStateSamples;
import io.raftmq.broker.partition.format.RecordSamples;
import io.raftmq.client.wire.BatchSamples;
import io.raftmq.client.wire.ClientFrameSamples;
import io.raftmq.meta.state.Level3MetadataSamples;
import io.raftmq.meta.state.Level4MetadataSamples;
import io.raftmq.meta.state.Level5MetadataSamples;
import io.raftmq.meta.state.MetadataSamples;
import io.raftmq.store.commitlog.LogFileSamples;
import io.raftmq.store.raft.MembershipSamples;
import io.raftmq.store.state.StateStoreSamples;
import io.raftmq.store.transport.frame.RaftFrameSamples;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;

/**
 * The wire and disk formats. The samples of each are a class beside its codec, among that module's tests: {@code write} returns
 * named bytes from today's writers, and {@code verify} checks that today's readers find the expected values in stored bytes.
 */
enum Format {
    CLIENT_FRAMES(true, scratch -> ClientFrameSamples.write(), (stored, scratch) -> ClientFrameSamples.verify(stored)),
    PROTOBUF(true, scratch -> ProtobufSamples.write(), (stored, scratch) -> ProtobufSamples.verify(stored)),
    BATCHES(true, scratch -> BatchSamples.writeUncompressed(), (stored, scratch) -> BatchSamples.verify(stored)),
    /** Another version of a compression library may compress differently. */
    COMPRESSED_BATCHES(
            false, scratch -> BatchSamples.writeCompressed(), (stored, scratch) -> BatchSamples.verify(stored)),
    RAFT_FRAMES(true, scratch -> RaftFrameSamples.write(), (stored, scratch) -> RaftFrameSamples.verify(stored)),
    LOG_FILES(true, scratch -> LogFileSamples.write(), (stored, scratch) -> LogFileSamples.verify(stored)),
    STATE_STORE(true, StateStoreSamples::write, (stored, scratch) -> StateStoreSamples.verify(stored)),
    MEMBERSHIP(true, MembershipSamples::write, MembershipSamples::verify),
    IDENTITY(true, IdentitySamples::write, IdentitySamples::verify),
    METADATA(true, scratch -> MetadataSamples.write(), (stored, scratch) -> MetadataSamples.verify(stored)),
    PARTITION_RECORDS(true, scratch -> RecordSamples.write(), (stored, scratch) -> RecordSamples.verify(stored)),
    /** The log depends on a leader's decisions. The reader's check compares the bytes of the replayed state. */
    PARTITION_STATE(
            false, scratch -> PartitionStateSamples.write(), (stored, scratch) -> PartitionStateSamples.verify(stored)),
    METADATA_LEVEL_3(
            true, scratch -> Level3MetadataSamples.write(), (stored, scratch) -> Level3MetadataSamples.verify(stored)),
    PARTITION_STATE_LEVEL_3(
            false, scratch -> Level3StateSamples.write(), (stored, scratch) -> Level3StateSamples.verify(stored)),
    PARTITION_STATE_LEVEL_4(
            false, scratch -> Level4StateSamples.write(), (stored, scratch) -> Level4StateSamples.verify(stored)),
    METADATA_LEVEL_4(
            true, scratch -> Level4MetadataSamples.write(), (stored, scratch) -> Level4MetadataSamples.verify(stored)),
    CLASSIC_NOTES(true, scratch -> ClassicNoteSamples.write(), (stored, scratch) -> ClassicNoteSamples.verify(stored)),
    PARTITION_STATE_LITE(
            false, scratch -> LiteStateSamples.write(), (stored, scratch) -> LiteStateSamples.verify(stored)),
    PARTITION_STATE_TAKEOVER(
            false, scratch -> TakeoverStateSamples.write(), (stored, scratch) -> TakeoverStateSamples.verify(stored)),
    PARTITION_STATE_LEVEL_5(
            false, scratch -> Level5StateSamples.write(), (stored, scratch) -> Level5StateSamples.verify(stored)),
    METADATA_LEVEL_5(
            true, scratch -> Level5MetadataSamples.write(), (stored, scratch) -> Level5MetadataSamples.verify(stored));

    interface Writer {
        Map<String, byte[]> write(Path scratch) throws Exception;
    }

    interface Verifier {
        void verify(Map<String, byte[]> stored, Path scratch) throws Exception;
    }

    /** Whether every build must write the same bytes. */
    final boolean deterministic;

    @SuppressWarnings("ImmutableEnumChecker") // stateless
    final Writer writer;

    @SuppressWarnings("ImmutableEnumChecker") // stateless
    final Verifier verifier;

    Format(boolean deterministic, Writer writer, Verifier verifier) {
        this.deterministic = deterministic;
        this.writer = writer;
        this.verifier = verifier;
    }

    String fileName() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-') + ".txt";
    }
}
