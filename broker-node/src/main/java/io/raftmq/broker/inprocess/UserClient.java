package io.raftmq.broker.inprocess;

import io.raftmq.broker.api.CallFailedException;
import io.raftmq.broker.api.Request;
import io.raftmq.broker.api.Response;
import io.raftmq.client.Admin;
import io.raftmq.client.Claims;
import io.raftmq.client.Message;
import io.raftmq.client.MessageView;
import io.raftmq.client.PullConsumer;
import io.raftmq.client.PullConsumerOptions;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.SendReceipt;
import io.raftmq.client.SimpleConsumerOptions;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.AckRequest;
import io.raftmq.client.wire.proto.AckResponse;
import io.raftmq.client.wire.proto.AckRun;
import io.raftmq.client.wire.proto.ChangeInvisibleRequest;
import io.raftmq.client.wire.proto.ChangeInvisibleResponse;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The cluster as one user sees it, for the duration of one request. Permissions and quotas apply as for a native client. Futures
 * complete on shared threads, so what is chained to them must not block. Thread-safe.
 */
public final class UserClient {
    private final InProcessClients shared;
    private final InProcessClients.Identity identity;
    private final BooleanSupplier open;
    private @Nullable RaftMqClient client;

    UserClient(InProcessClients shared, InProcessClients.Identity identity, BooleanSupplier open) {
        this.shared = shared;
        this.identity = identity;
        this.open = open;
    }

    /** Its calls block, each for at most 10 s. */
    public Admin admin() {
        return client().admin();
    }

    /** Its calls block. */
    public Claims claims() {
        return client().claims();
    }

    /** Reads by offset without a lease, for browsing and tailing. The caller closes it. */
    public PullConsumer pullConsumer(PullConsumerOptions options) {
        return client().pullConsumer(options);
    }

    /** A request of the native protocol, from any thread. Fails with {@link CallFailedException}. */
    public <T> CompletableFuture<Response<T>> call(Request<T> request) {
        return shared.transport(identity, open).call(request);
    }

    /** Sends through an idempotent producer that this user's requests share. */
    public CompletableFuture<SendReceipt> send(Message message) {
        return shared.send(identity, message);
    }

    /**
     * Like {@link io.raftmq.client.SimpleConsumer#receiveAsync}; it ends early if the client disconnects. Requests with equal
     * options share a group member, which leaves after 30 s without one. {@link Receipt#of} gives what {@link #ack} needs.
     */
    public CompletableFuture<List<MessageView>> receive(
            SimpleConsumerOptions options, int max, Duration invisible, Duration wait) {
        return shared.receive(identity, open, options, max, invisible, wait);
    }

    /** Acknowledges a message that was received through any node. Fails with LEASE_EXPIRED if another consumer has it. */
    public CompletableFuture<Void> ack(String group, Receipt receipt) {
        AckRequest request = AckRequest.newBuilder()
                .setGroup(group)
                .setTopicUid(receipt.topicUid())
                .setPartition(receipt.partition())
                .addRuns(run(receipt))
                .build();
        return call(Request.of(ApiKey.ACK, request, AckResponse.parser()).asRepeatable())
                .thenAccept(response -> check(response.header().getResults(0), group));
    }

    /** Fails this attempt: the message is redelivered after the delay or, if that is null, as the group's retry policy says. */
    public CompletableFuture<Void> retry(String group, Receipt receipt, @Nullable Duration delay) {
        return change(
                        group,
                        receipt,
                        ChangeInvisibleRequest.newBuilder()
                                .setFailed(true)
                                .setByPolicy(delay == null)
                                .setInvisibleMs(delay == null ? 0 : millis(delay)))
                .thenAccept(response -> {});
    }

    /** Moves the message to the group's dead letters. */
    public CompletableFuture<Void> reject(String group, Receipt receipt, String note) {
        return change(
                        group,
                        receipt,
                        ChangeInvisibleRequest.newBuilder()
                                .setFailed(true)
                                .setReject(true)
                                .setNote(note))
                .thenAccept(response -> {});
    }

    /** Extends the lease to {@code invisible} from now, and returns the receipt that replaces this one. */
    public CompletableFuture<Receipt> renew(String group, Receipt receipt, Duration invisible) {
        return change(group, receipt, ChangeInvisibleRequest.newBuilder().setInvisibleMs(millis(invisible)))
                .thenApply(response -> response.getLeaseIdsCount() == 0
                        ? receipt
                        : new Receipt(
                                receipt.topicUid(), receipt.partition(), receipt.offset(), response.getLeaseIds(0)));
    }

    private CompletableFuture<ChangeInvisibleResponse> change(
            String group, Receipt receipt, ChangeInvisibleRequest.Builder request) {
        request.setGroup(group)
                .setTopicUid(receipt.topicUid())
                .setPartition(receipt.partition())
                .addRuns(run(receipt));
        return call(Request.of(ApiKey.CHANGE_INVISIBLE, request.build(), ChangeInvisibleResponse.parser()))
                .thenApply(response -> {
                    check(response.header().getResults(0), group);
                    return response.header();
                });
    }

    private static int millis(Duration time) {
        if (time.isNegative() || time.compareTo(Duration.ofHours(12)) > 0) {
            throw new IllegalArgumentException("the time must be 0 to 12 h, not " + time);
        }
        return (int) time.toMillis();
    }

    private static AckRun run(Receipt receipt) {
        return AckRun.newBuilder()
                .setFirstOffset(receipt.offset())
                .setCount(1)
                .setLeaseId(receipt.leaseId())
                .build();
    }

    private static void check(int result, String group) {
        if (result != 0) {
            throw new CallFailedException(
                    ErrorCode.of(result), "the receipt holds no lease in group " + group + "; it may have expired");
        }
    }

    private synchronized RaftMqClient client() {
        if (client == null) {
            client = shared.client(shared.transport(identity, open));
        }
        return client;
    }
}
