package io.raftmq.store.raft.sim;

import com.alipay.sofa.jraft.entity.RaftOutter.EntryMeta;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.InstallSnapshotRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.TimeoutNowRequest;
import com.google.protobuf.Message;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** What the {@link Network} does to one group's requests, and what it has seen of them. */
final class Tap {
    /** The pre-vote requests that were delivered since the last vote request. */
    final AtomicInteger preVotesInARow = new AtomicInteger();

    /** The nodes whose pre-vote or vote requests were delivered. */
    final Set<Character> candidates = ConcurrentHashMap.newKeySet();

    /** The nodes whose responses are lost, after they have handled the request. */
    final Set<Character> unheard = ConcurrentHashMap.newKeySet();

    /** No request passes between these nodes and the others, although the nodes reach each other. */
    volatile Set<Character> apart = Set.of();

    /** Leaders of this term and earlier ones reach nobody. */
    volatile long mutedTerm;

    /** Whether a leader's requests that a successor stand for election are lost. */
    volatile boolean losesHandovers;

    /** Whether each request to install a snapshot is delivered twice. */
    volatile boolean repeatsInstalls;

    /** All replicas are stalled just before the next entry that passes this test. */
    volatile @Nullable Predicate<EntryMeta> stallsBefore;

    private final Ledger ledger;
    private final Map<Character, Stall> stalls = new ConcurrentHashMap<>();

    private static final class Stall {
        final long limit;
        final CompletableFuture<Boolean> ended = new CompletableFuture<>();
        volatile boolean reached;

        Stall(long limit) {
            this.limit = limit;
        }
    }

    Tap(Ledger ledger) {
        this.ledger = ledger;
    }

    /** No entry after {@code limit} reaches {@code node}; with a negative limit no heartbeat or vote request does either. */
    void stall(char node, long limit) {
        end(stalls.put(node, new Stall(limit)));
    }

    void unstall(char node) {
        end(stalls.remove(node));
    }

    void heal() {
        stalled().forEach(this::unstall);
        unheard.clear();
        apart = Set.of();
    }

    Set<Character> stalled() {
        return stalls.keySet();
    }

    boolean losesResponsesOf(char node) {
        return unheard.contains(node);
    }

    private static void end(@Nullable Stall stall) {
        if (stall != null) {
            stall.ended.complete(true);
        }
    }

    /** The request itself if it passes. Otherwise its sender is refused, and the receiver gets the part that is returned, if any. */
    @Nullable
    Message admitted(char from, char to, Message request) {
        if (apart.contains(from) != apart.contains(to)) {
            return null;
        }
        if (request instanceof AppendEntriesRequest append) {
            stallIfAwaited(append);
            long last = append.getEntriesCount() == 0 ? 0 : append.getPrevLogIndex() + append.getEntriesCount();
            long limit = limit(from, to, append.getTerm(), last);
            return last <= limit ? request : append.getPrevLogIndex() < limit ? upTo(limit, append) : null;
        }
        if (request instanceof InstallSnapshotRequest install) {
            long last = install.getMeta().getLastIncludedIndex();
            return last <= limit(from, to, install.getTerm(), last) ? request : null;
        }
        if (request instanceof RequestVoteRequest vote) {
            Stall stall = stalls.get(to);
            if (stall != null && stall.limit < 0) {
                return null;
            }
            candidates.add(from);
            preVotesInARow.updateAndGet(count -> vote.getPreVote() ? count + 1 : 0);
        }
        return request instanceof TimeoutNowRequest && losesHandovers ? null : request;
    }

    private synchronized void stallIfAwaited(AppendEntriesRequest append) {
        Predicate<EntryMeta> awaited = stallsBefore;
        for (int i = 0; awaited != null && i < append.getEntriesCount(); i++) {
            if (awaited.test(append.getEntries(i))) {
                long before = append.getPrevLogIndex() + i;
                Topology.NODES.forEach(node -> stall(node, before));
                stallsBefore = null;
                return;
            }
        }
    }

    /**
     * {@code from} acts as the leader of {@code term}, and sends entries up to {@code last} (0: none). Returns the highest index that is
     * let through, or -1 if the request is not.
     */
    private long limit(char from, char to, long term, long last) {
        ledger.leads(from, term);
        Stall stall = stalls.get(to);
        if (stall != null && last > stall.limit) {
            stall.reached = true;
        }
        return term <= mutedTerm ? -1 : stall == null ? Long.MAX_VALUE : stall.limit;
    }

    /** The request that a leader with only the entries up to {@code limit} would have sent. */
    private static AppendEntriesRequest upTo(long limit, AppendEntriesRequest append) {
        var entries = append.getEntriesList().subList(0, (int) (limit - append.getPrevLogIndex()));
        int bytes = entries.stream().mapToInt(entry -> (int) entry.getDataLen()).sum();
        return append.toBuilder()
                .clearEntries()
                .addAllEntries(entries)
                .setData(append.getData().substring(0, bytes))
                .build();
    }

    /** What the request waits for, if it is a probe of a stalled replica. Else the leader would resend the entries ten times a second. */
    @Nullable
    CompletableFuture<Boolean> probeDelay(char to, Message request) {
        Stall stall = stalls.get(to);
        boolean probe =
                request instanceof AppendEntriesRequest append && append.getEntriesCount() == 0 && append.hasData();
        return probe && stall != null && stall.reached && stall.limit >= 0
                ? stall.ended.copy().completeOnTimeout(false, 2, TimeUnit.SECONDS)
                : null;
    }
}
