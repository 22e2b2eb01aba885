package io.raftmq.store.raft.sim;

import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.RaftOutter.EntryMeta;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.InstallSnapshotRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.InstallSnapshotResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.ReadIndexRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.ReadIndexResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.TimeoutNowRequest;
import com.google.protobuf.Message;
import io.raftmq.store.commitlog.api.Vote;
import io.raftmq.store.raft.ReplicaView;
import io.raftmq.store.raft.sim.Coverage.Event;
import io.raftmq.store.raft.sim.Topology.Way;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Holds each of a group's messages against the state of the replica that sent it: whatever a replica tells a peer must be true, and
 * durable if the peer relies on it.  Virtual time only.
 */
final class Witness {

    /** A request, and what held when it was delivered. */
    static final class Exchange {
        final Group group;
        final char from;
        final char to;
        final Message request;
        final long sentNanos = System.nanoTime();

        @Nullable
        ReplicaView receiver;

        Vote vote = Vote.NONE;
        LogId lastStored = new LogId();

        @Nullable
        Claim claim;

        Exchange(Group group, char from, char to, Message request) {
            this.group = group;
            this.from = from;
            this.to = to;
            this.request = request;
        }
    }

    /** What held when a replica was asked to confirm that it leads. */
    record Claim(long nanos, long committed, long leaderTerm) {}

    private final Group group;
    private final Commits commits;
    /** By leader and follower: when the last request was sent whose term the follower is known to have accepted. */
    private final Map<Way, Long> acceptedNanos = new HashMap<>();

    Witness(Group group) {
        this.group = group;
        this.commits = group.monitor.commits;
    }

    Exchange sent(char from, char to, Message request) {
        Exchange exchange = new Exchange(group, from, to, request);
        if (!group.isWatched()) {
            return exchange;
        }
        ReplicaView sender = group.check(from);
        if (request instanceof AppendEntriesRequest append) {
            appendSent(from, sender, append);
        } else if (request instanceof InstallSnapshotRequest install) {
            LogId mark = new LogId(
                    install.getMeta().getLastIncludedIndex(), install.getMeta().getLastIncludedTerm());
            require(
                    sender == null || isCommitted(mark),
                    Invariant.SENT_COMMIT,
                    "it offers a snapshot up to " + mark,
                    sender);
        } else if (request instanceof RequestVoteRequest vote && !vote.getPreVote()) {
            voteAsked(from, sender, vote);
        } else if (request instanceof TimeoutNowRequest) {
            group.at(Moment.HANDOVER, from);
        }
        group.strays.keep(from, to, request);
        return exchange;
    }

    /** A request that is delivered without its sender's knowledge. */
    Exchange repeated(char from, char to, Message request) {
        return new Exchange(group, from, to, request);
    }

    void noticeSent(char from, char to, AppendEntriesRequest notice) {
        ReplicaView sender = group.check(from);
        if (sender != null) {
            LogId entry = new LogId(notice.getCommittedIndex(), notice.getTerm());
            require(isCommitted(entry), Invariant.SENT_COMMIT, "it sends a commit notice for " + entry, sender);
            group.strays.keep(from, to, notice);
        }
    }

    private void appendSent(char from, @Nullable ReplicaView sender, AppendEntriesRequest append) {
        group.monitor.leads(group.cluster.network.peer(from), append.getTerm());
        long committed = append.getCommittedIndex();
        if (sender != null && (committed > commits.index() || contradictsUpTo(append, committed))) {
            group.report(Invariant.SENT_COMMIT, "it sends the commit index " + committed + ": " + sender);
        }
        for (EntryMeta entry : append.getEntriesList()) {
            if (entry.getType() == EntryType.ENTRY_TYPE_CONFIGURATION && entry.getTerm() == append.getTerm()) {
                group.at(
                        entry.getOldPeersCount() > 0 ? Moment.JOINT_CONFIGURATION_SENT : Moment.CONFIGURATION_SENT,
                        from);
            }
        }
    }

    private boolean contradictsUpTo(AppendEntriesRequest append, long committed) {
        long previous = append.getPrevLogIndex();
        int count = (int) Math.min(append.getEntriesCount(), committed - previous);
        return count >= 0
                && commits.contradicts(
                        previous + count,
                        count == 0
                                ? append.getPrevLogTerm()
                                : append.getEntries(count - 1).getTerm());
    }

    private void voteAsked(char from, @Nullable ReplicaView candidate, RequestVoteRequest vote) {
        if (candidate != null && !isBlank(candidate) && candidate.term() <= vote.getTerm()) {
            require(
                    candidate.storedVote().equals(new Vote(vote.getTerm(), vote.getServerId())),
                    Invariant.VOTE,
                    "it asks for votes before it has stored its own",
                    candidate);
            require(
                    !candidate.isCandidate() || lastOf(vote).compareTo(candidate.last()) <= 0,
                    Invariant.VOTE,
                    "it claims a log up to " + lastOf(vote),
                    candidate);
        }
        group.at(Moment.VOTE_ASKED, from);
    }

    /** Such a replica has never stood for election. A request that arrives in its name is its erased predecessor's. */
    private static boolean isBlank(ReplicaView replica) {
        return replica.term() == 0 && replica.joinPoint() == null;
    }

    /** The request is about to reach its receiver. */
    void delivers(Exchange exchange) {
        ReplicaView receiver = group.check(exchange.to);
        exchange.receiver = receiver;
        if (receiver == null) {
            return;
        }
        exchange.vote = receiver.storedVote();
        long last = receiver.stored.syncedIndex();
        exchange.lastStored = last > receiver.mark().getIndex()
                ? new LogId(last, receiver.stored.term(last))
                : receiver.mark().copy();
        if (exchange.request instanceof ReadIndexRequest) {
            exchange.claim = claim();
            group.at(Moment.READ_INDEX_ASKED, exchange.to);
        } else if (exchange.request instanceof AppendEntriesRequest append && truncates(receiver, append)) {
            group.cluster.coverage.count(Event.TRUNCATION);
            boolean ofConfiguration = receiver.configuration().getId().getIndex() > append.getPrevLogIndex() + 1;
            group.at(ofConfiguration ? Moment.CONFIGURATION_TRUNCATED : Moment.TRUNCATION, exchange.to);
        }
    }

    private static boolean truncates(ReplicaView receiver, AppendEntriesRequest append) {
        long first = append.getEntriesCount() == 0 ? 0 : receiver.termAt(append.getPrevLogIndex() + 1);
        return first != 0 && first != append.getEntries(0).getTerm() && append.getTerm() >= receiver.term();
    }

    @SuppressWarnings("ReferenceEquality")
    void responded(Exchange exchange, Message response) {
        ReplicaView responder = group.check(exchange.to);
        if (responder == null || responder != exchange.receiver) {
            return;
        }
        if (exchange.request instanceof InstallSnapshotRequest) {
            // JRaft's signs of a second request that has taken over a running install.
            String text = response.toString();
            require(
                    !text.contains("Interrupted by the retry") && !text.contains("curCopier"),
                    Invariant.ONE_INSTALL,
                    text,
                    responder);
        }
        if (exchange.request instanceof AppendEntriesRequest append
                && response instanceof AppendEntriesResponse answer
                && !answer.hasErrorResponse()) {
            if (answer.getTerm() == append.getTerm() || answer.getSuccess()) {
                acceptsTerm(exchange, responder, append.getTerm());
            }
            if (answer.getSuccess()) {
                acknowledges(exchange, responder, append);
            }
        } else if (exchange.request instanceof RequestVoteRequest vote
                && !vote.getPreVote()
                && response instanceof RequestVoteResponse answer
                && answer.getGranted()) {
            grants(exchange, responder, vote);
        } else if (exchange.request instanceof InstallSnapshotRequest install
                && response instanceof InstallSnapshotResponse answer
                && answer.getSuccess()) {
            acceptsTerm(exchange, responder, install.getTerm());
            long index = install.getMeta().getLastIncludedIndex();
            require(
                    index
                            <= Math.max(
                                    responder.deliveredIndex(), responder.mark().getIndex()),
                    Invariant.DURABLE,
                    "it acknowledges a snapshot up to " + index,
                    responder);
        } else if (exchange.claim != null && response instanceof ReadIndexResponse answer && answer.getSuccess()) {
            require(
                    answer.getIndex() >= exchange.claim.committed(),
                    Invariant.BARRIER,
                    "it gives the read index " + answer.getIndex() + " for " + exchange.claim,
                    responder);
            confirms(exchange.to, exchange.claim);
        }
    }

    private void acceptsTerm(Exchange exchange, ReplicaView responder, long term) {
        require(term >= exchange.vote.term(), Invariant.STALE_TERM, "it accepts term " + term, responder);
        // A candidate may accept the leader of its new term before it has stored that term (see StartCheck). When its
        // response
        // leaves, it may already be writing a later term, and its candidacy no longer shows.
        require(
                responder.storedVote().term() >= term
                        || responder.vote().term() > term
                        || responder.vote().votedFor().equals(responder.self.toString()),
                Invariant.VOTE,
                "it accepts term " + term + " before it has stored it",
                responder);
        LogId joinPoint = responder.joinPoint();
        require(
                joinPoint != null && term >= joinPoint.getTerm(),
                Invariant.JOINING,
                "it accepts term " + term,
                responder);
    }

    private void acknowledges(Exchange exchange, ReplicaView follower, AppendEntriesRequest append) {
        int count = append.getEntriesCount();
        LogId last = new LogId(
                append.getPrevLogIndex() + count,
                count == 0
                        ? append.getPrevLogTerm()
                        : append.getEntries(count - 1).getTerm());
        boolean synced = follower.syncsBeforeAck()
                || (count > 0 && append.getEntries(count - 1).getType() == EntryType.ENTRY_TYPE_CONFIGURATION);
        boolean has = count == 0
                ? follower.termAt(last.getIndex()) == last.getTerm()
                : follower.hasStored(last.getIndex(), last.getTerm(), synced);
        boolean hasApplied = last.getIndex()
                        <= Math.max(follower.deliveredIndex(), follower.mark().getIndex())
                && !commits.contradicts(last.getIndex(), last.getTerm());
        require(
                has || hasApplied || follower.term() > append.getTerm(),
                Invariant.DURABLE,
                "it acknowledges " + last,
                follower);
        if (count > 0) {
            group.at(Moment.ENTRIES_ACKNOWLEDGED, exchange.to);
        }
    }

    private void grants(Exchange exchange, ReplicaView voter, RequestVoteRequest request) {
        Vote vote = new Vote(request.getTerm(), request.getServerId());
        require(
                voter.storedVote().equals(vote) || voter.storedVote().term() > vote.term(),
                Invariant.VOTE,
                "it grants " + vote,
                voter);
        if (!exchange.vote.equals(vote)) {
            LogId had = exchange.lastStored;
            boolean stillHas = voter.termAt(had.getIndex()) == had.getTerm()
                    || had.getIndex() <= voter.mark().getIndex();
            require(
                    exchange.vote.term() < vote.term()
                            || (exchange.vote.term() == vote.term()
                                    && exchange.vote.votedFor().isEmpty()),
                    Invariant.VOTE,
                    "it grants " + vote + " after " + exchange.vote,
                    voter);
            // The winner's request can be decided before its first entry is stored, and repeated afterwards.
            boolean ofCandidate = had.getTerm() == vote.term()
                    && group.monitor.hasLedIn(PeerId.parsePeer(vote.votedFor()), vote.term());
            require(
                    !stillHas
                            || ofCandidate
                            || lastOf(request).compareTo(had) >= 0
                            || (had.getIndex() <= voter.mark().getIndex() && !isCommitted(had)),
                    Invariant.VOTE,
                    "it votes for a log that ends at " + lastOf(request),
                    voter);
        }
        LogId joinPoint = voter.joinPoint();
        require(
                joinPoint != null && lastOf(request).compareTo(joinPoint) >= 0,
                Invariant.JOINING,
                "it votes for a log that ends at " + lastOf(request),
                voter);
        group.at(Moment.VOTE_GRANTED, exchange.to);
    }

    /** The response is about to reach the sender of the request. */
    void returns(Exchange exchange, Message response) {
        if (group.isWatched()
                && exchange.request instanceof AppendEntriesRequest append
                && response instanceof AppendEntriesResponse answer
                && !answer.hasErrorResponse()
                && answer.getTerm() == append.getTerm()) {
            acceptedNanos.merge(new Way(exchange.from, exchange.to), exchange.sentNanos, Math::max);
        }
    }

    Claim claim() {
        group.checkAll();
        return new Claim(System.nanoTime(), commits.index(), group.monitor.leaderTerm());
    }

    /** The replica on {@code leader} has confirmed that it still led at the time of the claim. */
    void confirms(char leader, Claim claim) {
        ReplicaView replica = group.check(leader);
        if (replica == null) {
            return;
        }
        require(
                group.monitor.hasLedSince(replica.self, claim.leaderTerm()),
                Invariant.BARRIER,
                "it confirms itself after the election of term " + claim.leaderTerm(),
                replica);
        List<Commits.Voters> possible = commits.since(replica, claim.committed());
        boolean hadQuorum = possible.stream()
                .filter(each -> each.index() >= lastIndexBefore(possible, claim))
                .anyMatch(each -> each.areQuorum(voter -> voter.equals(replica.self)
                        || acceptedNanos.getOrDefault(
                                        new Way(leader, group.cluster.network.node(voter)), Long.MIN_VALUE)
                                >= claim.nanos()));
        require(
                hadQuorum || possible.isEmpty(),
                Invariant.BARRIER,
                "it confirms itself without a quorum of " + possible,
                replica);
    }

    /** Of the last configuration that existed at the time of the claim. Earlier ones no longer count, even if it was not committed. */
    private long lastIndexBefore(List<Commits.Voters> configurations, Claim claim) {
        return configurations.stream()
                .filter(each -> commits.firstSeenNanos(each) < claim.nanos())
                .mapToLong(Commits.Voters::index)
                .max()
                .orElse(0);
    }

    private boolean isCommitted(LogId entry) {
        return entry.getIndex() <= commits.index() && !commits.contradicts(entry.getIndex(), entry.getTerm());
    }

    private static LogId lastOf(RequestVoteRequest vote) {
        return new LogId(vote.getLastLogIndex(), vote.getLastLogTerm());
    }

    private void require(boolean holds, Invariant invariant, String otherwise, @Nullable ReplicaView replica) {
        if (!holds) {
            group.report(invariant, otherwise + ": " + replica);
        }
    }
}
