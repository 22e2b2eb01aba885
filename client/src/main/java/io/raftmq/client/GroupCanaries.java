package io.raftmq.client;

import java.util.List;

/**
 * The canaries of a consumer group; see {@link Admin#setCanaryProperty}.
 *
 * @param property the group's canary property; empty if it has none
 * @param canaries those that are live or have just left
 */
public record GroupCanaries(String property, List<Canary> canaries) {
    /** Of a group without a canary property. */
    public static final GroupCanaries NONE = new GroupCanaries("", List.of());

    public GroupCanaries {
        canaries = List.copyOf(canaries);
    }

    /**
     * A subscription whose messages the group's stable members do not get.
     *
     * @param members the ids of its live consumers; empty if the last has just left
     */
    public record Canary(String topic, String filter, List<String> members) {
        public Canary {
            members = List.copyOf(members);
        }
    }
}
