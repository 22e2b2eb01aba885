package io.raftmq.store.transport;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import com.alipay.sofa.jraft.RaftServiceFactory;
import com.alipay.sofa.jraft.core.ReplicatorGroupImpl;
import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.RaftOutter.EntryMeta;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.storage.LogManager;
import com.alipay.sofa.jraft.storage.impl.LogManagerImpl;
import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** With JRaft's own replicators it is in {@link ReplicationTest}. */
@Tag("cluster")
class PayloadBypassTest {
    private static final long TERM = 7;
    private static final int ENOUGH_BYTES = 10;

    private final List<LogEntry> entries = new ArrayList<>();
    private final LogManager view = PayloadBypass.viewOf(
            new LogManagerImpl() {
                @Override
                public @Nullable LogEntry getEntry(long index) {
                    return index > entries.size() ? null : entries.get((int) index - 1);
                }

                @Override
                public long getTerm(long index) {
                    return TERM;
                }
            },
            ENOUGH_BYTES);

    @Test
    void eachFollowerGetsEveryPayloadInItsPlace() {
        append("one");
        append(EntryType.ENTRY_TYPE_NO_OP, "");
        append("", "four");
        for (int follower = 0; follower < 2; follower++) {
            AppendEntriesRequest made = requestAfter(0);
            assertThat(made.getEntriesList()).extracting(EntryMeta::getDataLen).containsOnly(0L);

            AppendEntriesRequest sent = PayloadBypass.completed(made);
            assertThat(sent.getData().toStringUtf8()).isEqualTo("onefour");
            assertThat(sent.getEntriesList()).extracting(EntryMeta::getDataLen).containsExactly(3L, 0L, 0L, 4L);
            assertThat(sent.getEntriesList()).noneMatch(EntryMeta::hasChecksum);
        }
    }

    @Test
    void aRequestEndsWithTheEntryThatFillsIt() {
        append("12345", "67890", "longer than is enough", "last");
        assertThat(sentAfter(0)).isEqualTo("1234567890");
        assertThat(sentAfter(2)).isEqualTo("longer than is enough");
    }

    @Test
    void aRequestThatWasNeverSentLeavesNothingToTheNext() {
        append("longer than is enough", "next");
        requestAfter(0);
        assertThat(sentAfter(1)).isEqualTo("next");
    }

    @Test
    void anEntryIsSentNeitherWithAnothersPayloadNorWithout() {
        append("longer than is enough", "next");
        AppendEntriesRequest first = requestAfter(0);
        AppendEntriesRequest second = requestAfter(1);
        assertThatIllegalStateException().isThrownBy(() -> PayloadBypass.completed(first));

        PayloadBypass.completed(second);
        assertThatIllegalStateException().isThrownBy(() -> PayloadBypass.completed(second));
    }

    @Test
    void heldPayloadsAreNotPutBehindBytesThatJraftCopied() {
        append("held");
        append(EntryType.ENTRY_TYPE_NO_OP, "copied");
        AppendEntriesRequest mixed = requestAfter(0).toBuilder()
                .setData(ByteString.copyFromUtf8("copied"))
                .build();
        assertThatIllegalStateException().isThrownBy(() -> PayloadBypass.completed(mixed));
    }

    @Test
    void noNodeStartsWithJraftsChecksums() throws Exception {
        try (TestCluster cluster = new TestCluster(1, 0, options -> options)) {
            TestNode node = cluster.nodes.get(0);
            RaftNodeOptions options = new RaftNodeOptions(node.transport);
            options.getRaftOptions().setEnableLogEntryChecksum(true);
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> options.start(RaftServiceFactory.createRaftNode("group", node.peer)))
                    .withMessageContaining("checksums");
        }
    }

    @Test
    void whatHasNoClaimCheckPassesAsItIs() {
        AppendEntriesRequest heartbeat = requestAfter(0);
        AppendEntriesRequest probe =
                heartbeat.toBuilder().setData(ByteString.EMPTY).build();
        AppendEntriesRequest copied = heartbeat.toBuilder()
                .addEntries(EntryMeta.newBuilder()
                        .setTerm(TERM)
                        .setType(EntryType.ENTRY_TYPE_DATA)
                        .setDataLen(3))
                .setData(ByteString.copyFromUtf8("one"))
                .build();
        for (AppendEntriesRequest request : List.of(heartbeat, probe, copied)) {
            assertThat(PayloadBypass.completed(request)).isEqualTo(request);
        }
    }

    /** Or followers would keep full batches on their heaps for as long as small ones. */
    @Test
    void theNudgerKnowsARequestByItsTrueWeight() throws Exception {
        CountDownLatch nudged = new CountDownLatch(1);
        try (TestCluster cluster = new TestCluster(2, 0, options -> options)) {
            RaftNodeOptions options = new RaftNodeOptions(cluster.nodes.get(0).transport);
            options.setCommitToldWithinMillis(TimeUnit.HOURS.toMillis(1));
            TransportRpcClient client = new TransportRpcClient();
            client.registerConnectEventListener(new ReplicatorGroupImpl() {
                @Override
                public boolean contains(PeerId follower) {
                    nudged.countDown();
                    return false;
                }
            });
            client.init(options);
            append("x".repeat(500 << 10));

            client.invokeAsync(
                    cluster.nodes.get(1).peer.getEndpoint(), requestAfter(0), (answer, failure) -> {}, 1_000);

            assertThat(nudged.await(20, TimeUnit.SECONDS)).isTrue();
        }
    }

    private void append(String... payloads) {
        for (String payload : payloads) {
            append(EntryType.ENTRY_TYPE_DATA, payload);
        }
    }

    private void append(EntryType type, String payload) {
        LogEntry entry = new LogEntry(type);
        entry.setId(new LogId(entries.size() + 1L, TERM));
        entry.setData(ByteBuffer.wrap(("<" + payload + ">").getBytes(UTF_8), 1, payload.length()));
        entries.add(entry);
    }

    private String sentAfter(long index) {
        return PayloadBypass.completed(requestAfter(index)).getData().toStringUtf8();
    }

    /** By the calls of a replicator. */
    private AppendEntriesRequest requestAfter(long index) {
        AppendEntriesRequest.Builder request = AppendEntriesRequest.newBuilder()
                .setGroupId("group")
                .setServerId("127.0.0.1:1")
                .setPeerId("127.0.0.1:2")
                .setTerm(TERM)
                .setCommittedIndex(0)
                .setPrevLogIndex(index)
                .setPrevLogTerm(view.getTerm(index));
        LogEntry entry;
        while ((entry = view.getEntry(index + 1 + request.getEntriesCount())) != null) {
            EntryMeta.Builder meta = EntryMeta.newBuilder()
                    .setTerm(entry.getId().getTerm())
                    .setType(entry.getType())
                    .setDataLen(entry.getData().remaining());
            request.addEntries(entry.hasChecksum() ? meta.setChecksum(entry.getChecksum()) : meta);
        }
        return request.build();
    }
}
