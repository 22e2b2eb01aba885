package io.raftmq.broker.tool.promotion;

import io.netty.buffer.Unpooled;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.raftmq.broker.api.Call;
import io.raftmq.broker.api.Payload;
import io.raftmq.broker.request.common.ApiTable;
import io.raftmq.broker.request.common.InvalidRequestException;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.PromoteSiteRequest;
import io.raftmq.client.wire.proto.PromoteSiteResponse;
import io.raftmq.store.threads.IdlePools;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadPoolExecutor;
import org.jspecify.annotations.Nullable;

/**
 * PROMOTE_SITE: runs one attempt at a time, and tells how far it is. Clients poll, because the client port closes whenever the
 * node pauses or resumes. Thread-safe.
 */
public final class PromotionService implements AutoCloseable {
    /** Results are kept for operators who have not polled since another attempt began. */
    private static final int KEPT = 4;

    /** A probe waits for its timeout, so they run in parallel. */
    private static final int THREADS = 32;

    private static final int QUEUED = 2_048;

    private final ThreadPoolExecutor blocking = IdlePools.create("site-probe", THREADS, 5, QUEUED);
    private final LocalNode self;
    private final PromotionStepHandler steps;
    /** Newest first. */
    private final Deque<Promotion> attempts = new ArrayDeque<>();

    private @Nullable Thread thread;
    private boolean closed;

    public PromotionService(LocalNode self, NodePause pause) {
        this.self = self;
        this.steps = new PromotionStepHandler(
                self, pause, () -> current().map(Promotion::id).orElse(0L), blocking);
    }

    /** Adds the APIs that a node serves whether it runs, is paused or starts. */
    public ApiTable addTo(ApiTable table) {
        return table.put(ApiKey.PROMOTE_SITE, this::handle)
                .put(ApiKey.PROMOTION_STEP, steps)
                .put(ApiKey.DESCRIBE_SITE, new DescribeSiteHandler(self, blocking));
    }

    private synchronized Optional<Promotion> current() {
        return Optional.ofNullable(attempts.peek())
                .filter(attempt -> !attempt.progress().getFinished());
    }

    private synchronized void handle(Call call, PromoteSiteRequest request) {
        if (closed) {
            call.fail(ErrorCode.NOT_READY, "the node is stopping");
        } else if (request.getAttempt() == 0) {
            call.answer(start(call, request));
        } else {
            attempts.stream()
                    .filter(attempt -> attempt.id() == request.getAttempt())
                    .findFirst()
                    .ifPresentOrElse(
                            attempt -> report(call, attempt),
                            () -> call.answer(Promotion.failure(
                                    ErrorCode.NOT_READY,
                                    "node " + self.id() + " was restarted meanwhile: repeat the command")));
        }
    }

    private PromoteSiteResponse start(Call call, PromoteSiteRequest request) {
        InvalidRequestException.require(
                !self.site().isEmpty(), "node " + self.id() + " has no node.site, so it is no standby");
        InvalidRequestException.require(
                self.site().equals(request.getSite()),
                "node " + self.id() + " is in site " + self.site()
                        + ": give --bootstrap a running node of the site to promote");
        InvalidRequestException.require(
                !request.getLostNodesList().contains(self.id()),
                "node " + self.id() + " is named as lost, but it answers");
        InvalidRequestException.require(
                self.directory().identity().isMember(), "node " + self.id() + " has not joined a cluster");
        Promotion attempt = current().orElse(null);
        if (attempt == null) {
            attempt = new Promotion(self, request, self.audit().recorder(ApiKey.PROMOTE_SITE, call.caller(), request));
            attempts.push(attempt);
            if (attempts.size() > KEPT) {
                attempts.removeLast();
            }
            thread = new DefaultThreadFactory("site-promote", true).newThread(attempt);
            thread.start();
        }
        return attempt.request().equals(request)
                ? PromoteSiteResponse.newBuilder().setAttempt(attempt.id()).build()
                : Promotion.failure(ErrorCode.BUSY, SiteNodes.busy(self.id()));
    }

    private static void report(Call call, Promotion attempt) {
        PromoteSiteResponse progress = attempt.progress();
        byte[] report = (progress.getFinished() ? attempt.report() : "").getBytes(StandardCharsets.UTF_8);
        call.answer(progress, Payload.of(List.of(Unpooled.wrappedBuffer(report))));
    }

    /** Abandons a running attempt, as a crash would. */
    @Override
    public synchronized void close() {
        closed = true;
        if (thread != null) {
            thread.interrupt();
        }
        blocking.shutdownNow();
    }
}
