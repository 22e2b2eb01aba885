package io.raftmq.broker.partition.query;

import io.raftmq.broker.partition.model.timer.DueTimer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One page of a partition's timers.
 *
 * @param next where to continue if the page was cut short after skipping many timers of other users; else null
 */
public record TimerPage(List<PendingTimer> timers, @Nullable DueTimer next) {}
