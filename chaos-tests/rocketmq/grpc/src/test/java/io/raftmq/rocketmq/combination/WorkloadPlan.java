package io.raftmq.rocketmq.combination;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.Predicate;

/**
 * One topic and its consumer group, which share a name.
 *
 * @param successor the consumer after the takeover; without one, the same as {@code consumer}
 */
record WorkloadPlan(
        String name,
        int partitions,
        Protocol producer,
        ConsumerKind consumer,
        ConsumerKind successor,
        Set<Feature> features) {
    static WorkloadPlan draw(String name, boolean tier, Random random) {
        Protocol producer = Plan.pick(List.of(Protocol.values()), random);
        Set<Feature> features = EnumSet.noneOf(Feature.class);
        for (Feature feature : Plan.shuffled(List.of(Feature.values()), random)) {
            if (producer.supports(feature)
                    && (feature != Feature.TIER || tier)
                    && features.stream().allMatch(feature::combinesWith)
                    && random.nextBoolean()) {
                features.add(feature);
            }
        }
        List<ConsumerKind> consumers = Plan.shuffled(List.of(ConsumerKind.values()), random);
        consumers.removeIf(consumer -> !features.stream().allMatch(consumer::supports));
        return new WorkloadPlan(
                name,
                1 + random.nextInt(2),
                producer,
                consumers.get(0),
                consumers.get(features.contains(Feature.TAKEOVER) ? 1 : 0),
                features);
    }

    boolean has(Feature feature) {
        return features.contains(feature);
    }

    boolean anyConsumer(Predicate<ConsumerKind> test) {
        return test.test(consumer) || test.test(successor);
    }

    /** The pairs of traits that it covers. The absence of a feature is a trait too, since one feature can hide another's faults. */
    Set<List<Object>> pairs() {
        List<Object> traits = new ArrayList<>(List.of(producer, consumer));
        for (Feature feature : Feature.values()) {
            traits.add(has(feature) ? feature : "no " + feature);
        }
        Set<List<Object>> pairs = new HashSet<>();
        for (int i = 0; i < traits.size(); i++) {
            for (Object other : traits.subList(i + 1, traits.size())) {
                pairs.add(List.of(traits.get(i), other));
            }
        }
        return pairs;
    }

    @Override
    public String toString() {
        return "%s: %d partitions, from %s to %s%s, %s"
                .formatted(
                        name,
                        partitions,
                        producer,
                        consumer,
                        has(Feature.TAKEOVER) ? " then " + successor : "",
                        features);
    }
}
