package io.raftmq.broker.tool.recovery;

import io.raftmq.client.wire.proto.RecoveryGroup;
import io.raftmq.client.wire.proto.RecoveryNode;
import io.raftmq.client.wire.proto.RecoveryPlan;
import io.raftmq.client.wire.proto.RecoveryStatus;
import io.raftmq.client.wire.proto.RecoverySurvey;
import io.raftmq.meta.model.Endpoint;
import io.raftmq.meta.record.FeatureLevel;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Leads the survivors through a recovery, in two phases. All of them store the plan before any of them changes its store. So an
 * interrupted recovery has either changed nothing and is planned again, or has begun somewhere and can be finished everywhere.
 */
public final class Coordinator {
    /** How a coordinator reaches other nodes. */
    public interface Network {
        Survivor survivorAt(Endpoint client);

        /** Whether a node may be alive there. */
        boolean answers(Endpoint address);
    }

    /** How far a plan has got. */
    public enum Stage {
        PLANNED,
        INTERRUPTED,
        DONE
    }

    public record Proposal(RecoveryPlan plan, Stage stage) {}

    private final Network network;

    /** The site that the operator promotes; empty for a plain recovery. */
    private final String site;

    private final SortedSet<Integer> lost;
    private final SortedMap<Integer, Survivor> survivors = new TreeMap<>();
    private final SortedMap<Integer, RecoveryStatus> statuses = new TreeMap<>();
    private final Map<Integer, RecoveryException> failures = new HashMap<>();
    private long repaired;
    private boolean probesLostNodes = true;

    /**
     * Surveys every node that is not named as lost.
     *
     * @param seeds the client addresses of nodes that the configuration names, by id
     */
    public Coordinator(Survivor local, Map<Integer, Endpoint> seeds, SortedSet<Integer> lost, Network network) {
        this("", local, seeds, lost, network);
    }

    /** Surveys the nodes of {@code site}, except {@code alsoLost}. All nodes of the other site are lost. */
    public static Coordinator promoting(
            String site, Survivor local, Map<Integer, Endpoint> seeds, SortedSet<Integer> alsoLost, Network network) {
        return new Coordinator(site, local, seeds, alsoLost, network);
    }

    private Coordinator(
            String site, Survivor local, Map<Integer, Endpoint> seeds, SortedSet<Integer> lost, Network network) {
        this.network = network;
        this.site = site;
        this.lost = new TreeSet<>(lost);
        RecoveryStatus own = local.status();
        int self = own.getSurvey().getNodeId();
        if (lost.contains(self)) {
            throw new RecoveryException(
                    "node " + self + " is named as lost, but this is its configuration: run the command on a survivor");
        }
        if (isInOtherSite(self, own.getSurvey())) {
            throw new RecoveryException("node " + self + " is not in site " + site);
        }
        survivors.put(self, local);
        statuses.put(self, own);
        // Any survivor's metadata may be out of date, so every address that one of them knows is tried.
        Deque<Map.Entry<Integer, Endpoint>> untried = new ArrayDeque<>(addresses(own));
        untried.addAll(seeds.entrySet());
        Set<Map.Entry<Integer, Endpoint>> tried = new HashSet<>();
        while (!untried.isEmpty()) {
            Map.Entry<Integer, Endpoint> node = untried.remove();
            boolean gone = lost.contains(node.getKey())
                    || statuses.values().stream().anyMatch(status -> isInOtherSite(node.getKey(), status.getSurvey()));
            if (!gone && !statuses.containsKey(node.getKey()) && tried.add(node)) {
                survey(node.getKey(), node.getValue()).ifPresent(status -> untried.addAll(addresses(status)));
            }
        }
    }

    private boolean isInOtherSite(int id, RecoverySurvey survey) {
        return !site.isEmpty()
                && survey.getNodesList().stream()
                        .anyMatch(node -> node.getId() == id && !node.getSite().equals(site));
    }

    /** Once a promotion is done, the metadata no longer lists the lost nodes, so a repeated command takes them from its plan. */
    private void loseOtherSite(RecoverySurvey metadata) {
        List<Integer> listed =
                metadata.getNodesList().stream().map(RecoveryNode::getId).toList();
        List<Integer> others =
                listed.stream().filter(node -> isInOtherSite(node, metadata)).toList();
        RecoveryPlan last =
                Objects.requireNonNull(statuses.get(metadata.getNodeId())).getLast();
        lost.addAll(others);
        if (others.isEmpty() && last.getPromotedSite().equals(site)) {
            lost.retainAll(listed);
            if (lost.isEmpty()) {
                lost.addAll(last.getLostNodesList());
            }
        }
    }

    /** The operator vouches that the lost nodes serve no client, whatever answers at their addresses. */
    public void allowReachable() {
        probesLostNodes = false;
    }

    /** Lets the waiting survivors go, after a preview or a refusal. */
    public void release() {
        survivors.values().forEach(Survivor::release);
    }

    /** How many entries {@link #propose} has copied to a survivor, from another or from the tier's store. */
    public long repairedEntries() {
        return repaired;
    }

    /** What is to be done. It changes nothing, except that it copies entries to a survivor whose own are corrupt or missing. */
    public Proposal propose() {
        Optional<RecoveryPlan> interrupted = interrupted();
        if (interrupted.isPresent()) {
            if (!site.isEmpty()) {
                lost.addAll(interrupted.get().getLostNodesList());
            }
            interrupted.get().getSurvivorsList().forEach(survivor -> requireUnlessLost(survivor.getNodeId()));
            return new Proposal(interrupted.get(), Stage.INTERRUPTED);
        }
        repairGaps(false);
        repairGaps(true); // last, so that the store is needed only for what no survivor has
        completeBetterLogs(false);
        SortedMap<Integer, RecoverySurvey> surveys = new TreeMap<>();
        statuses.forEach((node, status) -> surveys.put(node, status.getSurvey()));
        RecoverySurvey metadata = Planner.newestMetadata(surveys);
        if (!site.isEmpty()) {
            loseOtherSite(metadata);
        }
        SortedMap<Integer, RecoveryNode> nodes = new TreeMap<>();
        metadata.getNodesList().forEach(node -> nodes.put(node.getId(), node));
        Optional<RecoveryPlan> repeated = statuses.values().stream()
                .filter(status -> status.hasLast() && namesSameNodes(status.getLast()))
                .map(RecoveryStatus::getLast)
                .filter(last -> last.getClusterId().equals(metadata.getClusterId()))
                .findFirst();
        if (repeated.isPresent()
                && (lost.isEmpty()
                        ? hasNotRunSince(repeated.get(), metadata)
                        : Collections.disjoint(lost, nodes.keySet()))) {
            repeated.get().getSurvivorsList().forEach(survivor -> requireUnlessLost(survivor.getNodeId()));
            return new Proposal(repeated.get(), Stage.DONE);
        }
        for (int node : lost) {
            checkGone(node, nodes);
        }
        nodes.keySet().forEach(this::requireUnlessLost);
        RecoveryPlan plan = Planner.plan(surveys, lost);
        boolean needed = !plan.getPromotedSite().isEmpty()
                || plan.getGroupsList().stream().anyMatch(Coordinator::needsRecovery)
                || statuses.values().stream().anyMatch(RecoveryStatus::hasPending);
        if (!needed) {
            throw new RecoveryException(
                    "no recovery is needed: the metadata and every partition have a majority on the nodes "
                            + surveys.keySet()
                            + ". Start them, and replace the others as docs/operations/recovery.md describes");
        }
        // The second plan of a promotion during which a survivor died belongs to that promotion too.
        return new Proposal(
                site.isEmpty() ? plan : plan.toBuilder().setPromotedSite(site).build(), Stage.PLANNED);
    }

    private static boolean needsRecovery(RecoveryGroup group) {
        return switch (group.getOutcome()) {
            case RECOVERY_COMPLETE -> group.hasLoss() || group.getCopiedAgainCount() > 0;
            case RECOVERY_OFFLINE -> group.getGoesOffline();
            default -> true;
        };
    }

    private void repairGaps(boolean fromArchive) {
        survivors.forEach((node, target) -> survivors.forEach((other, donor) -> {
            RecoverySurvey survey = surveyOf(node);
            if ((fromArchive || !other.equals(node))
                    && survey.getClusterId().equals(surveyOf(other).getClusterId())) {
                long copied = fromArchive
                        ? GapRepair.copyArchived(donor, surveyOf(other), target, survey)
                        : GapRepair.copy(donor, target, survey);
                if (copied > 0) {
                    repaired += copied;
                    statuses.put(node, target.status());
                }
            }
        }));
    }

    /**
     * The most recent log continues. A survivor that has applied what that one lost gets the rest of it, and continues instead.
     *
     * @param confirmed whether it may lose entries of its own, or get tombstones, with which it cannot start
     * @return whether a log has changed
     */
    private boolean completeBetterLogs(boolean confirmed) {
        Set<Integer> changed = new HashSet<>();
        for (Copies copies : Copies.of(
                        statuses.keySet().stream().map(this::surveyOf).toList())
                .values()) {
            copies.source()
                    .ifPresent(source -> copies.better(source)
                            .filter(node -> surveyOf(node)
                                    .getClusterId()
                                    .equals(surveyOf(source).getClusterId()))
                            .filter(node -> confirmed || copies.lacksOnlyIntactEnd(node, source))
                            .ifPresent(node -> {
                                repaired += GapRepair.copyTail(
                                        survivor(source),
                                        copies.on(source),
                                        survivor(node),
                                        copies.lastCommon(node, source));
                                changed.add(node);
                            }));
        }
        changed.forEach(node -> statuses.put(node, survivor(node).status()));
        return !changed.isEmpty();
    }

    /** To be called once the operator has confirmed. Makes the repairs that cannot be undone, so the result may lose less. */
    public Proposal confirm(Proposal proposal, Consent consent) {
        boolean willRun = proposal.stage() == Stage.PLANNED
                && consent.objections(proposal.plan()).isEmpty()
                && statuses.values().stream().allMatch(status -> status.getNeededBytes() <= status.getRoomBytes());
        if (!willRun) {
            return proposal;
        }
        boolean filled = fillIncompleteCopies();
        return completeBetterLogs(true) || filled ? propose() : proposal;
    }

    /** Gives an incomplete copy that continues what the tier's store has of its missing entries. Returns whether there were any. */
    private boolean fillIncompleteCopies() {
        Set<Integer> changed = new HashSet<>();
        for (Copies found : Copies.of(
                        statuses.keySet().stream().map(this::surveyOf).toList())
                .values()) {
            for (int node : found.salvaged().nodes(copy -> Copies.isUsable(copy) && copy.getMissingEntries() > 0)) {
                long copied = GapRepair.copyArchived(survivor(node), survivor(node), found.on(node));
                if (copied > 0) {
                    repaired += copied;
                    changed.add(node);
                }
            }
        }
        changed.forEach(node -> statuses.put(node, survivor(node).status()));
        return !changed.isEmpty();
    }

    private Survivor survivor(int node) {
        return Objects.requireNonNull(survivors.get(node));
    }

    private RecoverySurvey surveyOf(int node) {
        return Objects.requireNonNull(statuses.get(node)).getSurvey();
    }

    static void requireRoom(int node, long needed, long room) {
        if (needed > room) {
            throw new RecoveryException("the recovery needs room for " + needed + " bytes on node " + node
                    + ", whose log has room for " + Math.max(0, room)
                    + ": free disk space there or raise log.max.bytes, and repeat the command");
        }
    }

    public void carryOut(Proposal proposal, Consent consent) {
        RecoveryPlan plan = proposal.plan();
        if (proposal.stage() == Stage.PLANNED) {
            List<String> objections = consent.objections(plan);
            if (!objections.isEmpty()) {
                throw new RecoveryException(String.join("; ", objections) + ". Nothing was changed");
            }
            statuses.forEach((node, status) -> requireRoom(node, status.getNeededBytes(), status.getRoomBytes()));
            survivors.values().forEach(survivor -> survivor.prepare(plan));
        }
        if (proposal.stage() != Stage.DONE) {
            plan.getSurvivorsList().stream()
                    .map(survivor -> survivors.get(survivor.getNodeId()))
                    .filter(Objects::nonNull)
                    .forEach(survivor -> survivor.apply(plan.getClusterId()));
        }
        if (!namesSameNodes(plan)) {
            throw new RecoveryException("the interrupted recovery from the loss of nodes " + plan.getLostNodesList()
                    + " is finished: repeat the command to see the plan for nodes " + lost);
        }
        release();
    }

    /** The metadata group comes first in both. */
    private static boolean hasNotRunSince(RecoveryPlan plan, RecoverySurvey metadata) {
        return metadata.getCopies(0).getLastTerm() == plan.getGroups(0).getTerm();
    }

    private boolean namesSameNodes(RecoveryPlan plan) {
        return plan.getLostNodesList().equals(List.copyOf(lost));
    }

    /** A plan that is pending on one survivor, and started or finished on any. */
    private Optional<RecoveryPlan> interrupted() {
        Set<String> begun = new HashSet<>();
        for (RecoveryStatus status : statuses.values()) {
            begun.add(status.getSurvey().getClusterId());
            if (status.getStarted()) {
                begun.add(status.getPending().getClusterId());
            }
        }
        return statuses.values().stream()
                .filter(RecoveryStatus::hasPending)
                .map(RecoveryStatus::getPending)
                .filter(plan -> begun.contains(plan.getClusterId()))
                .findFirst();
    }

    private Optional<RecoveryStatus> survey(int node, Endpoint address) {
        Survivor survivor = network.survivorAt(address);
        try {
            RecoveryStatus status = survivor.status();
            if (status.getSurvey().getNodeId() != node) {
                throw new RecoveryException(
                        address + " is node " + status.getSurvey().getNodeId());
            }
            if (status.getSurvey().getSupportedLevel() != FeatureLevel.SUPPORTED) {
                throw new RecoveryException("it runs another release; use the same one on all survivors");
            }
            survivors.put(node, survivor);
            statuses.put(node, status);
            return Optional.of(status);
        } catch (RecoveryException e) {
            failures.putIfAbsent(node, e);
            return Optional.empty();
        }
    }

    private void requireUnlessLost(int node) {
        if (lost.contains(node) || statuses.containsKey(node)) {
            return;
        }
        RecoveryException failure = failures.get(node);
        if (failure != null && !failure.isUnreachable()) {
            throw new RecoveryException("node " + node + " cannot take part: " + failure.getMessage());
        }
        throw RecoveryException.unreachable("node " + node + " does not answer"
                + (failure == null ? "" : " (" + failure.getMessage() + ")")
                + (site.isEmpty() ? ": run raftmq recover --wait on it" : ": start it")
                + ", or name it in --lost-nodes if its data is gone");
    }

    private void checkGone(int id, SortedMap<Integer, RecoveryNode> nodes) {
        RecoveryNode node = nodes.get(id);
        if (node == null) {
            throw new RecoveryException(
                    "node " + id + " is not in the metadata, which has the nodes " + nodes.keySet());
        }
        for (String address : List.of(node.getClient(), node.getRaft())) {
            if (probesLostNodes && !address.isEmpty() && network.answers(Endpoint.parse(address))) {

                throw new RecoveryException("node " + id + " is named as lost, but " + address
                        + " answers. If it has its data," + " remove it from --lost-nodes; otherwise stop it."
                        + " If only a proxy in front of it answers, add --allow-reachable");
            }
        }
    }

    private static List<Map.Entry<Integer, Endpoint>> addresses(RecoveryStatus status) {
        return status.getSurvey().getNodesList().stream()
                .filter(node -> !node.getClient().isEmpty())
                .map(node -> Map.entry(node.getId(), Endpoint.parse(node.getClient())))
                .toList();
    }
}
