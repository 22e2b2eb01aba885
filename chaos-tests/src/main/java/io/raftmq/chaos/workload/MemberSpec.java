package io.raftmq.chaos.workload;

import io.raftmq.chaos.history.LifecycleEvent;
import io.raftmq.client.PushMode;
import java.util.List;

/**
 * One consumer of the lifecycle workload.
 *
 * @param name its client id
 * @param polls whether it is a simple or stream consumer rather than a push consumer
 * @param slot its place in the group, which its successor takes over; in a broadcast group also its stable name
 */
record MemberSpec(
        String bootstrap, String name, String group, PushMode mode, boolean polls, int slot, List<String> topics) {
    int reader() {
        return mode == PushMode.BROADCAST ? slot : LifecycleEvent.WHOLE_GROUP;
    }

    List<String> toArguments() {
        return List.of(
                bootstrap,
                name,
                group,
                mode.name(),
                Boolean.toString(polls),
                Integer.toString(slot),
                String.join(",", topics));
    }

    static MemberSpec fromArguments(String[] args) {
        return new MemberSpec(
                args[0],
                args[1],
                args[2],
                PushMode.valueOf(args[3]),
                Boolean.parseBoolean(args[4]),
                Integer.parseInt(args[5]),
                List.of(args[6].split(",", -1)));
    }
}
