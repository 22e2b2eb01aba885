package io.raftmq.broker.gateway.remoting.pop;

import io.raftmq.broker.gateway.common.TopicNames;
import io.raftmq.broker.gateway.remoting.cluster.ClientDirectory.Member;
import io.raftmq.broker.gateway.remoting.codec.RefusedException;
import io.raftmq.broker.gateway.remoting.consume.GroupAccess;
import io.raftmq.broker.gateway.remoting.context.GatewayContext;
import io.raftmq.broker.metrics.Refusal;
import io.raftmq.client.wire.proto.GatewayConsumer.PopSupport;
import io.raftmq.meta.model.ConsumerGroup;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.record.FeatureLevel;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Decides which groups are in POP mode. A group that pops is a shared group and one that pulls is a classic group, so all its topics
 * and members change together, by a takeover. Every node decides alike, from the metadata and the client directory. Thread-safe.
 */
final class PopGroups {
    /** How long members get to commit or ack before their group is converted. They rebalance at most once a second. */
    static final int HANDOVER_SECONDS = 2;

    /** After that, members are told why they cannot pull. */
    private static final int MAX_STOPPING_SECONDS = 10;

    private static final int FIRST_5X_VERSION = 413;

    private final GatewayContext context;

    /** Without the groups in {@link Phase#PULL}. */
    private final Map<String, State> states = new ConcurrentHashMap<>();

    private volatile Consumer<String> listener = group -> {};

    enum Phase {
        /** Nothing asks for POP. */
        PULL,
        /** The group pulls because of one of its members or topics. */
        BLOCKED,
        /** The group pulls until all members are known to support POP. */
        ASKING,
        /** The members are told to pop, and commit their offsets. */
        STARTING,
        POP,
        /** Pops get nothing, and the group is not classic yet. */
        STOPPING;

        boolean pops() {
            return this == STARTING || this == POP;
        }
    }

    private record State(Phase phase, long sinceNanos) {}

    PopGroups(GatewayContext context) {
        this.context = context;
        context.every(Duration.ofSeconds(1), context.node().loops().next(), () -> {
            Set<String> groups = context.clients().consumerGroups();
            states.keySet().stream().filter(group -> !groups.contains(group)).forEach(this::refresh);
            groups.forEach(this::refresh);
        });
    }

    /** The listener gets each group whose phase changes. */
    void onChange(Consumer<String> changed) {
        listener = changed;
    }

    /** As of at most a second ago. */
    Phase phase(String group) {
        State state = states.get(group);
        return state == null ? Phase.PULL : state.phase;
    }

    synchronized Phase refresh(String group) {
        Phase before = phase(group);
        Phase now = next(group, before);
        if (now != before) {
            states.compute(group, (key, old) -> now == Phase.PULL ? null : new State(now, System.nanoTime()));
            listener.accept(group);
        }
        return now;
    }

    /** Applications that pop by themselves send no heartbeats, and need no request mode. */
    boolean admitsPops(String group) {
        return phase(group).pops()
                || context.clients().members(group).isEmpty()
                || refresh(group).pops();
    }

    boolean allPop(String group) {
        return phase(group).pops() && allSupport(context.clients().members(group));
    }

    /** The members to register as classic ones. Also reports why a group pulls although an operator has chosen POP. */
    List<Member> classicMembers(String group) {
        List<Member> members = context.clients().members(group);
        Phase phase = refresh(group);
        Map<String, Boolean> modes =
                context.node().api().image().settingsOf(group).popByTopic();
        if (phase == Phase.BLOCKED && modes.containsValue(true)) {
            obstacle(members, modes)
                    .ifPresent(
                            why -> context.node()
                                    .refusals()
                                    .report(
                                            new Refusal(
                                                    Refusal.Kind.GROUP_MODE,
                                                    "rocketmq",
                                                    group,
                                                    "",
                                                    "(all)",
                                                    "the group is set to POP, but pulls, because " + why,
                                                    "Give its topics the same mode with mqadmin setConsumeMode. POP needs concurrent, clustering 5.x push consumers with setClientRebalance(false).")));
        }
        return phase == Phase.POP ? List.of() : members;
    }

    private Phase next(String group, Phase before) {
        MetadataImage image = context.node().api().image();
        List<Member> members = context.clients().members(group);
        if (members.isEmpty() || image.featureLevel() < FeatureLevel.POP) {
            return Phase.PULL;
        }
        Map<String, Boolean> modes = image.settingsOf(group).popByTopic();
        ConsumerGroup known = image.groups().get(group);
        boolean wanted = isWanted(members, modes);
        if (!wanted || obstacle(members, modes).isPresent()) {
            boolean popped =
                    before.pops() || (before == Phase.STOPPING && secondsInPhase(group) < MAX_STOPPING_SECONDS);
            if (popped && known != null && !known.classic()) {
                return Phase.STOPPING;
            }
            return wanted ? Phase.BLOCKED : Phase.PULL;
        }
        if (known == null || !known.classic()) {
            return Phase.POP;
        }
        if (!before.pops()) {
            return allSupport(members) ? Phase.STARTING : Phase.ASKING;
        }
        return secondsInPhase(group) < HANDOVER_SECONDS ? before : Phase.POP;
    }

    private long secondsInPhase(String group) {
        return TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - Objects.requireNonNull(states.get(group)).sinceNanos);
    }

    private static boolean isWanted(List<Member> members, Map<String, Boolean> modes) {
        for (Member member : members) {
            boolean byDefault = member.consumer().getPopByDefault();
            if ((byDefault || !modes.isEmpty())
                    && topics(member).anyMatch(topic -> modes.getOrDefault(topic, byDefault))) {
                return true;
            }
        }
        return false;
    }

    private Optional<String> obstacle(List<Member> members, Map<String, Boolean> modes) {
        return members.stream()
                .flatMap(PopGroups::topics)
                .filter(topic -> !modes.getOrDefault(topic, true))
                .findFirst()
                .map(topic -> "its topic " + topic + " is set to PULL")
                .or(() -> members.stream()
                        .filter(member -> support(member) == PopSupport.POP_UNSUPPORTED)
                        .findFirst()
                        .map(member -> "its member " + RefusedException.quote(member.id()) + " cannot pop"));
    }

    private static Stream<String> topics(Member member) {
        return member.consumer().getSubscriptionsList().stream()
                .map(subscription -> TopicNames.toNative(subscription.getTopic()))
                .filter(topic -> !GroupAccess.isRetryTopic(member.consumer().getGroup(), topic));
    }

    private boolean allSupport(List<Member> members) {
        return members.stream().allMatch(member -> support(member) == PopSupport.POP_SUPPORTED);
    }

    /** Any of the member's connections may have told. */
    private PopSupport support(Member member) {
        if (!maySupport(member)) {
            return PopSupport.POP_UNSUPPORTED;
        }
        String group = member.consumer().getGroup();
        return context.clients().consumers(group, member.id()).stream()
                .map(each -> Objects.requireNonNull(each.consumer(group)).getPop())
                .max(Comparator.naturalOrder())
                .orElse(member.consumer().getPop());
    }

    /** As far as a heartbeat shows. */
    static boolean maySupport(Member member) {
        return GroupAccess.isPush(member)
                && !member.consumer().getBroadcast()
                && member.client().getLanguage().equals("JAVA")
                && member.client().getVersion() >= FIRST_5X_VERSION;
    }
}
