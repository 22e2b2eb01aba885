package io.raftmq.broker.web.console.view;

import static io.raftmq.broker.web.console.view.Cell.label;
import static io.raftmq.broker.web.console.view.Cell.seconds;

import io.raftmq.broker.monitor.stats.Backlog;
import io.raftmq.broker.monitor.stats.ClusterStats;
import io.raftmq.broker.monitor.stats.GroupStats;
import io.raftmq.broker.monitor.stats.NodeStats;
import io.raftmq.client.doctor.BacklogChecks;
import io.raftmq.client.wire.proto.BacklogExcess;
import io.raftmq.meta.model.MetadataImage;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Why a group is behind, for the overview and for the group's page. */
public final class GroupNotices {
    private static final int STUCK_SECONDS = 60;
    private static final int LAG_SECONDS = 300;

    private GroupNotices() {}

    /** Empty if nothing holds the group up. */
    public static Optional<Block.Notice> of(GroupStats group, MetadataImage image) {
        Backlog backlog = group.backlog();
        if (group.paused()) {
            return warning(label("problem.paused", group.name()), "advice.pausedGroup", group, "");
        } else if (backlog.heldSeconds() > STUCK_SECONDS) {
            return warning(
                    label("problem.stuck", group.name(), seconds(backlog.heldSeconds())),
                    "advice.stuckGroup",
                    group,
                    "#outstanding");
        } else if (backlog.readySeconds() > LAG_SECONDS) {
            return warning(
                    label("problem.lag", group.name(), seconds(backlog.readySeconds())),
                    lagAdvice(group, image),
                    group,
                    "");
        }
        return Optional.empty();
    }

    /** The groups that make a topic refuse sends. */
    public static Stream<Block.Notice> ofBacklogLimits(ClusterStats cluster, Predicate<BacklogExcess> wanted) {
        return BacklogChecks.excesses(cluster.nodes().stream().map(NodeStats::report)).stream()
                .filter(wanted)
                .map(excess -> new Block.Notice(
                        Tone.WARN,
                        label(
                                        "problem.backlog",
                                        excess.getTopic(),
                                        excess.getGroup(),
                                        Cell.count(excess.getLag()),
                                        Cell.count(excess.getLimit()))
                                .to(Links.group(excess.getGroup())),
                        label("advice.backlogLimit")));
    }

    /** A badge for lists; nothing for a group that is neither paused nor stuck. */
    public static Cell status(GroupStats group) {
        if (group.paused()) {
            return Cell.badge(Tone.WARN, "group.paused");
        }
        return group.backlog().heldSeconds() > STUCK_SECONDS ? Cell.badge(Tone.WARN, "group.stuck") : Cell.NONE;
    }

    private static String lagAdvice(GroupStats group, MetadataImage image) {
        boolean unreadable = group.topics().stream()
                .filter(each -> each.backlog().lag() > 0)
                .flatMap(each -> image.topic(each.topic()).stream())
                .anyMatch(topic -> image.isPaused(topic.uid(), group.name()));
        if (unreadable) {
            return "problem.unreadableAdvice";
        } else if (group.rates().messagesOut() > 0) {
            return "problem.lagAdvice";
        }
        return group.backlog().inFlight() + group.backlog().retrying() > 0 ? "advice.stuckGroup" : "problem.idleAdvice";
    }

    private static Optional<Block.Notice> warning(Cell title, String adviceKey, GroupStats group, String anchor) {
        return Optional.of(new Block.Notice(Tone.WARN, title.to(Links.group(group.name()) + anchor), label(adviceKey)));
    }
}
