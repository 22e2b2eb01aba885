package io.raftmq.meta.state;

import io.raftmq.meta.limit.LimitUsage;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.placement.Repair;
import java.util.ArrayList;
import java.util.List;

/**
 * What only the metadata group's leader knows, and forgets when it stops leading: who was heard of when. Owned by one
 * thread; time is given with each call.
 */
public final class LeaderMemory {
    private static final int MAX_NOTICES = 100;

    private final List<String> notices = new ArrayList<>();
    private final NodeLiveness nodes;
    private final GroupMembers members;
    private final Handovers handovers = new Handovers();
    private final HeardReports reports;
    private final BacklogGroups backlogGroups = new BacklogGroups();
    private MetadataImage scanned = MetadataImage.EMPTY;
    private boolean settled = true;

    /**
     * The memory of a leader that just began.
     *
     * @param deadAfterMs silence after which a node is dead
     * @param sessionMs silence after which a group's member is forgotten
     * @param rebuildAfterMs how long a replica must have been damaged before it is made anew
     */
    public LeaderMemory(MetadataImage image, long deadAfterMs, long sessionMs, long rebuildAfterMs, long now) {
        nodes = new NodeLiveness(deadAfterMs, image, now);
        members = new GroupMembers(sessionMs, now);
        reports = new HeardReports(rebuildAfterMs);
    }

    NodeLiveness nodes() {
        return nodes;
    }

    GroupMembers members() {
        return members;
    }

    Handovers handovers() {
        return handovers;
    }

    BacklogGroups backlogGroups() {
        return backlogGroups;
    }

    HeardReports reports() {
        return reports;
    }

    /** Caches {@link Repair#isSettled}, so that the ticks of a healthy cluster visit no partition. */
    @SuppressWarnings("ReferenceEquality") // images share the maps that have not changed
    boolean isSettled(MetadataImage image) {
        if (image.partitions() != scanned.partitions() || image.nodes() != scanned.nodes()) {
            settled = Repair.isSettled(image);
        }
        scanned = image;
        return settled;
    }

    void notice(String line) {
        if (notices.size() < MAX_NOTICES) {
            notices.add(line);
        }
    }

    /** The groups with the most members. */
    public List<LimitUsage.Use> limitUses(MetadataImage image) {
        LimitUsage usage = new LimitUsage();
        members.measure(image, usage);
        return usage.uses();
    }

    /** The lines for the log since the last call. */
    public List<String> takeNotices() {
        List<String> taken = List.copyOf(notices);
        notices.clear();
        return taken;
    }

    /** This process did not run for that long: nobody's silence in that time counts. */
    public void forgive(long pausedMs) {
        nodes.forgive(pausedMs);
        forgiveMembers(pausedMs);
    }

    /** For that long no request was decided but nodes' heartbeats: members may have said that they live. */
    public void forgiveMembers(long pausedMs) {
        members.forgive(pausedMs);
        handovers.forgive(pausedMs);
        backlogGroups.forgive(pausedMs);
    }
}
