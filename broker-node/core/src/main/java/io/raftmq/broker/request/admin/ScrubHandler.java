package io.raftmq.broker.request.admin;

import io.raftmq.broker.api.Call;
import io.raftmq.broker.config.BrokerConfig;
import io.raftmq.broker.config.LiveSettings;
import io.raftmq.broker.config.Setting;
import io.raftmq.broker.net.PeerLinks;
import io.raftmq.broker.request.common.ApiHandler;
import io.raftmq.broker.request.common.InvalidRequestException;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.proto.ScrubFindingInfo;
import io.raftmq.client.wire.proto.ScrubRequest;
import io.raftmq.client.wire.proto.ScrubResponse;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.record.FeatureLevel;
import io.raftmq.store.ScrubReport;
import io.raftmq.store.raft.Scrubber;
import java.util.Optional;
import java.util.function.Supplier;

/** SCRUB: starts or reports a pass over this node's files; a request for another node is passed on to it. */
final class ScrubHandler implements ApiHandler<ScrubRequest> {
    private final BrokerConfig config;
    private final LiveSettings settings;
    private final Scrubber scrubber;
    private final NodeRelay relay;
    private final Supplier<MetadataImage> image;

    ScrubHandler(
            BrokerConfig config,
            LiveSettings settings,
            Scrubber scrubber,
            Supplier<MetadataImage> image,
            PeerLinks links) {
        this.config = config;
        this.settings = settings;
        this.scrubber = scrubber;
        this.image = image;
        this.relay = new NodeRelay(config, image, links);
    }

    @Override
    public void handle(Call call, ScrubRequest request) {
        long rate = request.getBytesPerSecond();
        InvalidRequestException.require(
                rate == 0 || rate >= BrokerConfig.Storage.LEAST_SCRUB_RATE,
                "the scrub rate must be at least " + BrokerConfig.Storage.LEAST_SCRUB_RATE + " bytes per second, not "
                        + rate);
        int level = image.get().featureLevel();
        InvalidRequestException.require(
                !request.getAcceptLoss() || level >= FeatureLevel.LOST_ENTRIES,
                "giving up entries needs feature level " + FeatureLevel.LOST_ENTRIES + ", and the cluster is at level "
                        + level);
        if (request.getNodeId() != config.nodeId()) {
            relay.passOn(call, request.getNodeId(), ApiKey.SCRUB, request);
            return;
        }
        Optional<ScrubReport> report = request.getStart()
                ? Optional.of(scrubber.request(
                        rate == 0 ? settings.current().number(Setting.SCRUB_RATE) : rate, request.getAcceptLoss()))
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
                        .setRepaired(finding.repaired())
                        .setGivenUp(finding.givenUp())));
        return response.build();
    }
}
