package io.raftmq.broker.gateway.remoting.consume;

import java.util.List;
import java.util.OptionalLong;

/**
 * The messages that each canary's pulls have passed since its last match. A lite pull consumer commits only what it has polled, so
 * without these a canary that gets few messages would keep the group's offset back, and the stable members would repeat from there.
 */
final class UnmatchedRanges {
    private final ConnectionMemory<Queue, Range> ranges = new ConnectionMemory<>();

    private record Queue(String group, long topicUid, int partition) {
        Queue(ReadAhead.Key pull) {
            this(pull.group(), pull.topicUid(), pull.partition());
        }
    }

    private record Range(Selector selector, long from, long to) {}

    /** From where the pull's filter has matched nothing up to its offset; empty if that is unknown, or it is no canary's. */
    OptionalLong before(ReadAhead.Key pull) {
        Range last = pull.filter().isCanary() && pull.filter().others().isEmpty()
                ? ranges.get(pull.connection(), new Queue(pull))
                : null;
        return last != null
                        && last.to() == pull.offset()
                        && last.selector().equals(pull.filter().own())
                ? OptionalLong.of(last.from())
                : OptionalLong.empty();
    }

    void served(ReadAhead.Key pull, Fetched response) {
        if (pull.filter().isCanary()) {
            List<Fetched.Encoded> messages = response.messages();
            long from = messages.isEmpty()
                    ? before(pull).orElse(pull.offset())
                    : messages.get(messages.size() - 1).offset() + 1;
            ranges.put(
                    pull.connection(), new Queue(pull), new Range(pull.filter().own(), from, response.nextOffset()));
        }
    }
}
