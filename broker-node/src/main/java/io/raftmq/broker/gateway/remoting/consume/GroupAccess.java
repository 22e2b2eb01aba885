package io.raftmq.broker.gateway.remoting.consume;

import io.raftmq.broker.gateway.remoting.cluster.ClientDirectory.Member;
import io.raftmq.broker.gateway.remoting.codec.RefusedException;
import io.raftmq.broker.gateway.remoting.codec.ResponseCode;
import io.raftmq.broker.gateway.remoting.session.Exchange;
import io.raftmq.client.wire.SystemTopic;
import java.util.regex.Pattern;

/** What every request of a consumer group checks first. */
final class GroupAccess {
    /** Leaves room for the prefix of the group's retry topic. */
    private static final Pattern NAME = Pattern.compile("[a-zA-Z0-9_.%|-]{1,120}");

    private GroupAccess() {}

    /** Returns the name if the user may act as that group, and RocketMQ clients can use it. */
    static String require(Exchange exchange, String group) {
        exchange.requireGroup(group);
        if (!NAME.matcher(group).matches()) {
            throw new RefusedException(
                    ResponseCode.INVALID_PARAMETER,
                    "group name " + RefusedException.quote(group)
                            + " is not valid: use 1 to 120 characters from a-z A-Z 0-9 _ % | -");
        }
        if (exchange.image().group(group).filter(known -> !known.classic()).isPresent()) {
            throw new RefusedException(
                    ResponseCode.NO_PERMISSION,
                    "group " + group
                            + " belongs to native RaftMQ clients: use another group, or delete it with raftmq group delete");
        }
        return group;
    }

    /** Clients that leave the assignment to the broker subscribe to these in case it chooses POP. They never exist here. */
    static boolean isPopRetryTopic(String group, String topic) {
        return topic.startsWith(SystemTopic.RETRY.of(group) + "_")
                || topic.startsWith(SystemTopic.RETRY.of(group) + "+");
    }

    static boolean isPush(Member member) {
        return !member.consumer().getConsumeType().equals("CONSUME_ACTIVELY");
    }
}
