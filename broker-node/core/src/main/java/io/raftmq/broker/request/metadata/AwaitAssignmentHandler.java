package io.raftmq.broker.request.metadata;

import io.raftmq.broker.api.Call;
import io.raftmq.broker.api.Failures;
import io.raftmq.broker.cluster.ImageWaits;
import io.raftmq.broker.request.common.ApiHandler;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.AwaitAssignmentRequest;
import io.raftmq.client.wire.proto.AwaitAssignmentResponse;
import io.raftmq.meta.limit.Limit;
import io.raftmq.meta.limit.LimitUsage;
import io.raftmq.meta.model.AssignmentAnswers;
import io.raftmq.meta.model.ConsumerGroup;
import io.raftmq.meta.model.MetadataImage;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;

/** AWAIT_ASSIGNMENT: what a member owns, once that may have changed; from this node's own image of the metadata. */
final class AwaitAssignmentHandler implements ApiHandler<AwaitAssignmentRequest> {
    private static final int MAX_WAIT_MS = 30_000;
    /** Requests that may wait at once on a node. */
    private static final int MAX_WAITING = 20_000;

    private static final int RETRY_AFTER_MS = 1_000;

    private final ImageWaits images;
    private final AtomicInteger waiting = new AtomicInteger();

    AwaitAssignmentHandler(ImageWaits images) {
        this.images = images;
    }

    @Override
    public void handle(Call call, AwaitAssignmentRequest request) {
        if (waiting.incrementAndGet() > MAX_WAITING) {
            waiting.decrementAndGet();
            call.fail(Failures.of(
                    ErrorCode.BUSY,
                    "too many members are waiting for assignments on this node; retry later",
                    RETRY_AFTER_MS));
            return;
        }
        int wait = Math.max(0, Math.min(MAX_WAIT_MS, request.getMaxWaitMs()));
        images.until(image -> isNews(image, request), Duration.ofMillis(wait)).whenComplete((image, thrown) -> {
            waiting.decrementAndGet();
            if (!call.isOpen()) {
                call.abandon();
            } else if (thrown == null) {
                answer(call, request, image);
            } else {
                call.fail(ErrorCode.INTERNAL, "the assignment cannot be read: " + thrown);
            }
        });
    }

    void measure(LimitUsage usage) {
        usage.add(Limit.ASSIGNMENT_POLLS, waiting.get(), MAX_WAITING);
    }

    /** A group that is gone is news too, unless nothing was known of it. */
    private static boolean isNews(MetadataImage image, AwaitAssignmentRequest request) {
        return image.group(request.getGroup())
                .map(group -> image.assignment(group).version() > request.getKnownVersion())
                .orElse(false);
    }

    private static void answer(Call call, AwaitAssignmentRequest request, MetadataImage image) {
        ConsumerGroup group = image.group(request.getGroup()).orElse(null);
        if (group == null) {
            call.fail(ErrorCode.UNKNOWN_GROUP, "group " + request.getGroup() + " is not known on this node");
            return;
        }
        call.answer(AwaitAssignmentResponse.newBuilder()
                .setVersion(image.assignment(group).version())
                .addAllPartitions(AssignmentAnswers.ownedBy(request.getMember(), group, image))
                .build());
    }
}
