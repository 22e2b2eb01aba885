package io.raftmq.broker.tool.promotion;

import io.raftmq.broker.tool.recovery.Consent;
import io.raftmq.broker.tool.recovery.Coordinator;
import io.raftmq.broker.tool.recovery.Coordinator.Stage;
import io.raftmq.broker.tool.recovery.RecoveryException;
import io.raftmq.broker.tool.recovery.RecoveryReport;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.PromoteSiteRequest;
import io.raftmq.client.wire.proto.PromoteSiteResponse;
import io.raftmq.client.wire.proto.RecoveryPlan;
import io.raftmq.meta.model.Endpoint;
import io.raftmq.meta.model.MetadataImage;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One attempt at promoting this node's site, or at showing the plan for that. It runs on a thread of its own. */
final class Promotion implements Runnable {
    private static final Logger LOG = LoggerFactory.getLogger(Promotion.class);
    private static final Duration ELECTION = Duration.ofSeconds(60);

    private final long id = ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE);
    private final LocalNode self;
    private final PromoteSiteRequest request;
    private final Consumer<Boolean> audit;
    private final List<String> problems = new ArrayList<>();
    private volatile PromoteSiteResponse progress = PromoteSiteResponse.getDefaultInstance();
    private volatile String report = "";
    private boolean carryingOut;

    /** @param audit is told whether the outcome is unknown, if the attempt may have changed anything */
    Promotion(LocalNode self, PromoteSiteRequest request, Consumer<Boolean> audit) {
        this.self = self;
        this.request = request;
        this.audit = audit;
    }

    static PromoteSiteResponse failure(ErrorCode code, String message) {
        return PromoteSiteResponse.newBuilder()
                .setFinished(true)
                .setError(code.id())
                .setMessage(message)
                .build();
    }

    long id() {
        return id;
    }

    PromoteSiteRequest request() {
        return request;
    }

    PromoteSiteResponse progress() {
        return progress;
    }

    String report() {
        return report;
    }

    @Override
    public void run() {
        PromoteSiteResponse result = failure(ErrorCode.INTERNAL, "internal error: see the log of node " + self.id());
        try (SiteNodes nodes = new SiteNodes(self, id, request.getLostNodesList())) {
            promote(nodes);
            result = PromoteSiteResponse.newBuilder()
                    .setFinished(true)
                    .setMessage(String.join("; ", problems))
                    .build();
        } catch (RecoveryException | IOException e) {
            problems.add(0, String.valueOf(e.getMessage()));
            String message = problems.stream().distinct().collect(Collectors.joining("; "));
            LOG.warn("node {}: promotion of site {}: {}", self.id(), self.site(), message);
            boolean unreachable = e instanceof RecoveryException refusal && refusal.isUnreachable();
            result = failure(unreachable ? ErrorCode.TIMED_OUT : ErrorCode.INVALID_ARGUMENT, message);
        } catch (RuntimeException e) {
            LOG.error("node {}: promotion of site {}: unexpected error", self.id(), self.site(), e);
        } finally {
            progress = result;
        }
    }

    private void promote(SiteNodes nodes) {
        begin("checking that the other site is down");
        List<Integer> silent = nodes.find();
        if (!PromotionRules.isPending(nodes.checks()) && wasPromoted()) {
            if (!silent.isEmpty()) {
                problems.add("nodes " + silent
                        + " do not answer: repeat the command if they do not become ready when they return");
            }
            return;
        }
        PromotionRules.requirePromotable(self.id(), request, nodes.checks());
        try {
            begin("pausing the site's nodes");
            nodes.pause();
            recover(nodes);
        } finally {
            begin("starting the site's nodes");
            problems.addAll(nodes.resume());
            if (!nodes.waiting().isEmpty()) {
                problems.add("nodes " + nodes.waiting()
                        + " have an unfinished plan, and wait until the command is repeated with --confirm");
            }
            if (carryingOut && !problems.isEmpty()) {
                audit.accept(true);
            }
        }
        PromotionRules.answering(request, nodes.checks()).ifPresent(problems::add);
        if (request.getConfirm()) {
            begin("waiting for a metadata leader");
            if (currentImage().isEmpty()) {
                throw RecoveryException.unreachable(
                        "site " + self.site() + " is promoted, but has no metadata leader yet: run raftmq doctor");
            }
        }
    }

    /** A site that is serving must not be paused just to find that there is nothing to do. */
    private boolean wasPromoted() {
        if (!isActive(self.access().image())
                || currentImage().filter(this::isActive).isEmpty()) {
            return false;
        }
        RecoveryPlan plan = self.files().finished().stream()
                .filter(finished -> finished.getPromotedSite().equals(self.site()))
                .reduce((older, newer) -> newer)
                .orElseThrow(() -> new RecoveryException("site " + self.site() + " is already active"));
        if (!plan.getLostNodesList().containsAll(request.getLostNodesList())) {
            return false;
        }
        report(plan, Stage.DONE, 0);
        return true;
    }

    private boolean isActive(MetadataImage image) {
        return image.sites().active().equals(self.site()) && !image.sites().switching();
    }

    /** A linearizable read; empty if no leader is elected in time. */
    private Optional<MetadataImage> currentImage() {
        long start = System.nanoTime();
        do {
            Optional<MetadataImage> image = self.access()
                    .newest()
                    .handle((newest, noLeader) -> Optional.ofNullable(newest))
                    .join();
            if (image.isPresent()) {
                return image;
            }
            SiteNodes.sleep();
        } while (System.nanoTime() - start < ELECTION.toNanos());
        return Optional.empty();
    }

    private void recover(SiteNodes nodes) {
        begin("making the plan");
        Map<Integer, Endpoint> seeds = new TreeMap<>();
        self.config()
                .otherInitialNodes()
                .forEach(node -> seeds.put(node.id(), new Endpoint(node.host(), node.clientPort())));
        Coordinator coordinator = Coordinator.promoting(
                self.site(), nodes.survivorAt(self.address()), seeds, new TreeSet<>(request.getLostNodesList()), nodes);
        Coordinator.Proposal proposal = coordinator.propose();
        if (proposal.stage() == Stage.PLANNED) {
            nodes.checkAgain();
            PromotionRules.requireSilence(request, nodes.checks());
        }
        if (request.getConfirm()) {
            Consent consent = new Consent(request.getAllowEmpty(), request.getAllowIncomplete());
            proposal = coordinator.confirm(proposal, consent);
            report = request.getJson()
                    ? ""
                    : RecoveryReport.text(proposal.plan()).stripTrailing(); // explains a refusal
            begin("carrying out the plan");
            carryingOut = true;
            coordinator.carryOut(proposal, consent);
            carryingOut = false;
            if (proposal.stage() != Stage.DONE) {
                audit.accept(false);
            }
        }
        report(proposal.plan(), request.getConfirm() ? Stage.DONE : proposal.stage(), coordinator.repairedEntries());
    }

    private void report(RecoveryPlan plan, Stage stage, long repaired) {
        if (request.getJson()) {
            report = RecoveryReport.json(plan)
                    .put("site", self.site())
                    .put("entriesRepaired", repaired)
                    .put("state", stage.name().toLowerCase(Locale.ROOT))
                    .toString();
            return;
        }
        report = RecoveryReport.text(plan)
                + (repaired == 0
                        ? ""
                        : "Log entries that were repaired from other nodes or tier.store: " + repaired + "\n")
                + switch (stage) {
                    case PLANNED ->
                        "Site " + self.site()
                                + " was not promoted. Add --confirm to carry out this plan: it cannot be undone,"
                                + " and the lost nodes' data directories can never join again.";
                    case INTERRUPTED -> "This promotion was interrupted. Add --confirm to finish it.";
                    case DONE -> "The promotion is complete. " + RecoveryReport.nextStepsAfterPromotion(plan);
                };
    }

    private void begin(String step) {
        LOG.info("node {}: promotion of site {}: {}", self.id(), self.site(), step);
        progress = PromoteSiteResponse.newBuilder().setMessage(step).build();
    }
}
