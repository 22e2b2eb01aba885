package io.raftmq.broker.partition.decide;

import io.raftmq.broker.partition.decide.common.Pipeline;
import io.raftmq.broker.partition.model.group.DormantGroup;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ObjLongConsumer;

/** Visits the dormant groups page by page, to expire their leases, dead letters, broadcast members and unregistered offsets. */
final class DormantSweep {
    private static final int PAGE = 1_000;
    private static final int MAX_LOADED = 100;

    private final Pipeline pipeline;
    private final IdleGroupDecider idleGroups;
    private final MemberDecider members;
    private final ObjLongConsumer<String> overdue;
    private String from = "";

    DormantSweep(
            Pipeline pipeline, IdleGroupDecider idleGroups, MemberDecider members, ObjLongConsumer<String> overdue) {
        this.pipeline = pipeline;
        this.idleGroups = idleGroups;
        this.members = members;
        this.overdue = overdue;
    }

    /** Returns the names visited. */
    List<String> next(boolean forgetIdle, long time) {
        List<DormantGroup> page = new ArrayList<>();
        pipeline.view().groups.dormant().scan(from, group -> page.add(group) && page.size() <= PAGE);
        long cutoffMs = forgetIdle ? pipeline.expiryCutoff(time, MemberDecider.IDLE_MS) : Long.MIN_VALUE;
        List<String> visited = new ArrayList<>();
        int loaded = 0;
        from = "";
        for (DormantGroup group : page) {
            if (visited.size() == PAGE || loaded == MAX_LOADED) {
                from = group.name();
                break;
            }
            loaded += visit(group, cutoffMs, time) ? 1 : 0;
            visited.add(group.name());
        }
        return visited;
    }

    /** Returns whether the group had to be loaded. */
    private boolean visit(DormantGroup group, long cutoffMs, long time) {
        if (group.leased() > 0 || group.deadLetters() > 0) {
            overdue.accept(group.name(), time);
        } else if (group.oldestCommitMs() < cutoffMs && group.members() > 0) {
            members.forgetIdle(group.number(), cutoffMs, time);
        } else if (group.oldestCommitMs() < cutoffMs && group.subscriptionVersion() == 0) {
            idleGroups.forgetIfIdle(group.name(), time);
        } else {
            return false;
        }
        return true;
    }
}
