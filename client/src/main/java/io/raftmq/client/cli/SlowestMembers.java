package io.raftmq.client.cli;

import io.raftmq.client.GroupDescription;
import io.raftmq.client.cli.support.Table;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Explains the lag of a broadcast group, which is that of its slowest member, live or not. */
final class SlowestMembers {
    private SlowestMembers() {}

    /** Lines to follow the progress table; empty if no broadcast member lags. */
    static String note(GroupDescription group, List<GroupDescription.Progress> progress) {
        Map<String, Long> lags = new TreeMap<>();
        for (GroupDescription.Progress partition : progress) {
            if (!partition.slowestMember().isEmpty() && partition.lag() > 0) {
                lags.merge(partition.slowestMember(), partition.lag(), Long::sum);
            }
        }
        if (lags.isEmpty()) {
            return "";
        }
        Table table = new Table("SLOWEST MEMBER", "LAG", "LIVE");
        lags.forEach((member, lag) -> table.row(member, lag, group.members().contains(member) ? "yes" : "no"));
        return "\n" + table
                + (group.members().containsAll(lags.keySet())
                        ? ""
                        : "\nA member that is not live counts towards the lag until 7 days after its last commit.");
    }
}
