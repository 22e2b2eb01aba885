package io.raftmq.client.admin;

import io.raftmq.client.ScrubStatus;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.proto.ScrubRequest;
import io.raftmq.client.wire.proto.ScrubResponse;
import java.util.Optional;

/** Starts a node's scrub, and asks how far it is. Thread-safe. */
final class ScrubCalls {
    private final MetadataCalls calls;

    ScrubCalls(MetadataCalls calls) {
        this.calls = calls;
    }

    ScrubStatus start(int nodeId, long bytesPerSecond, boolean acceptLoss) {
        if (bytesPerSecond < 0) {
            throw new IllegalArgumentException("the scrub rate cannot be negative: " + bytesPerSecond);
        }
        return status(
                nodeId,
                call(
                        ScrubRequest.newBuilder()
                                .setStart(true)
                                .setAcceptLoss(acceptLoss)
                                .setBytesPerSecond(bytesPerSecond),
                        nodeId));
    }

    Optional<ScrubStatus> status(int nodeId) {
        ScrubResponse answer = call(ScrubRequest.newBuilder(), nodeId);
        return answer.getPass() == 0 ? Optional.empty() : Optional.of(status(nodeId, answer));
    }

    private ScrubResponse call(ScrubRequest.Builder request, int nodeId) {
        return calls.call(ApiKey.SCRUB, request.setNodeId(nodeId).build());
    }

    private static ScrubStatus status(int nodeId, ScrubResponse answer) {
        return new ScrubStatus(
                nodeId,
                answer.getFinished(),
                answer.getBytesRead(),
                answer.getEntriesRepaired(),
                answer.getUnrepaired(),
                answer.getFindingsList().stream()
                        .map(finding -> new ScrubStatus.Finding(
                                finding.getDescription(), finding.getRepaired(), finding.getGivenUp()))
                        .toList());
    }
}
