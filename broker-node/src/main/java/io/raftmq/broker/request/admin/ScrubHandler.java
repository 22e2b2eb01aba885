package io.raftmq.broker.request.admin;

import io.raftmq.broker.api.Call;
import io.raftmq.broker.api.Failures;
import io.raftmq.broker.config.BrokerConfig;
import io.raftmq.broker.net.PeerFailureException;
import io.raftmq.broker.net.PeerLinks;
import io.raftmq.broker.request.common.ApiHandler;
import io.raftmq.broker.request.common.InvalidRequestException;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.ScrubFindingInfo;
import io.raftmq.client.wire.proto.ScrubRequest;
import io.raftmq.client.wire.proto.ScrubResponse;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.model.Node;
import io.raftmq.store.ScrubReport;
import io.raftmq.store.raft.Scrubber;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;

/** SCRUB: starts or reports a pass over this node's files; a request for another node is passed on to it. */
final class ScrubHandler implements ApiHandler {
    private final BrokerConfig config;
    private final Scrubber scrubber;
    private final Supplier<MetadataImage> image;
    private final PeerLinks links;

    ScrubHandler(BrokerConfig config, Scrubber scrubber, Supplier<MetadataImage> image, PeerLinks links) {
        this.config = config;
        this.scrubber = scrubber;
        this.image = image;
        this.links = links;
    }

    @Override
    public void handle(Call call) {
        ScrubRequest request = call.header(ScrubRequest.parser());
        long rate = request.getBytesPerSecond();
        InvalidRequestException.require(
                rate == 0 || rate >= BrokerConfig.Storage.LEAST_SCRUB_RATE,
                "the scrub rate must be at least " + BrokerConfig.Storage.LEAST_SCRUB_RATE + " bytes per second, not "
                        + rate);
        if (request.getNodeId() != config.nodeId()) {
            passOn(call, request);
            return;
        }
        Optional<ScrubReport> report = request.getStart()
                ? Optional.of(scrubber.request(rate == 0 ? config.storage().scrubRate() : rate))
                : scrubber.lastRequested();
        call.answer(report.map(ScrubHandler::response).orElse(ScrubResponse.getDefaultInstance()));
    }

    private static ScrubResponse response(ScrubReport report) {
        ScrubResponse.Builder response = ScrubResponse.newBuilder()
                .setPass(report.pass())
                .setFinished(report.finished())
                .setBytesRead(report.bytesRead())
                .setEntriesRepaired(report.entriesRepaired())
                .setUnrepaired(report.unrepaired());
        report.findings()
                .forEach(finding -> response.addFindings(ScrubFindingInfo.newBuilder()
                        .setDescription(finding.description())
                        .setRepaired(finding.repaired())));
        return response.build();
    }

    private void passOn(Call call, ScrubRequest request) {
        Node node = image.get().node(request.getNodeId()).orElse(null);
        if (node == null) {
            call.fail(ErrorCode.UNKNOWN_NODE, "the cluster has no node " + request.getNodeId());
            return;
        }
        if (node.client().port() == 0 || call.caller().isFromNode()) {
            call.fail(ErrorCode.NOT_READY, "the address of node " + node.id() + " is not known yet");
            return;
        }
        var unused = links.call(
                        node.client().host(),
                        node.client().port(),
                        ApiKey.SCRUB,
                        request,
                        ScrubResponse.parser(),
                        config.limits().requestTimeout())
                .whenComplete((answer, thrown) -> {
                    Throwable cause = thrown instanceof CompletionException ? thrown.getCause() : thrown;
                    if (thrown == null) {
                        call.answer(answer);
                    } else if (cause instanceof PeerFailureException failed) {
                        call.fail(failed.failure());
                    } else {
                        call.fail(Failures.of(ErrorCode.INTERNAL, String.valueOf(cause)));
                    }
                });
    }
}
