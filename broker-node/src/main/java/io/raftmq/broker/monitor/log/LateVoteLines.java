package io.raftmq.broker.monitor.log;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.filter.Filter;
import ch.qos.logback.core.spi.FilterReply;
import java.util.Set;

/** Leaves out JRaft's warnings of an answer that came after the majority's, as the last one of every sound election does. */
public final class LateVoteLines extends Filter<ILoggingEvent> {

    static final Set<String> LATE = Set.of(
            "Node {} received invalid PreVoteResponse from {}, state not in STATE_FOLLOWER but {}.",
            "Node {} received invalid RequestVoteResponse from {}, state not in STATE_CANDIDATE but {}.");

    @Override
    public FilterReply decide(ILoggingEvent event) {
        return LATE.contains(String.valueOf(event.getMessage())) ? FilterReply.DENY : FilterReply.NEUTRAL;
    }
}
