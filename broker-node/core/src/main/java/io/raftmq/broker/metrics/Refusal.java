package io.raftmq.broker.metrics;

import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.SystemTopic;
import java.util.List;
import java.util.Locale;

/**
 * A refusal that a client library does not pass on to its application.
 *
 * @param protocol {@code rocketmq}, {@code grpc}, {@code http} or {@code native}
 * @param group empty if unknown, as may be the topic and the client id
 * @param topic its native name
 * @param advice what this client's user can do about it without losing a message
 */
public record Refusal(
        Kind kind, String protocol, String group, String topic, String client, String reason, String advice) {

    /** A member that reads by offset is given nothing, because the next message is for a member with another filter. */
    public static Refusal ofOtherFilter(String protocol, String group, String topic) {
        return new Refusal(
                Kind.SUBSCRIPTION,
                protocol,
                group,
                topic,
                "",
                "the members have different filters, so messages can be delayed or repeated",
                "Finish or roll back the deployment. To keep both filters, copy the group with raftmq group clone and use one group for each.");
    }

    /** A canary or a stable member is given nothing, because too many messages wait for the other kind. */
    public static Refusal ofCanaryBacklog(String group, String topic, boolean ofCanary) {
        return new Refusal(
                Kind.LIMIT,
                "native",
                group,
                topic,
                "",
                ofCanary
                        ? "a canary gets nothing, because too many messages wait for the stable members"
                        : "the stable members get nothing, because too many messages wait for a canary",
                ofCanary
                        ? "Start or repair the stable members."
                        : "Repair the canary, or stop it so that the stable members get its messages.");
    }

    /** A reader of a group's dead letters gets none of those in the group's former topics that it has no grant for. */
    public static Refusal ofFormerTopics(String reader, String owner, String user, List<String> denied) {
        return new Refusal(
                Kind.PERMISSION,
                "native",
                reader,
                SystemTopic.DLQ.of(owner),
                "",
                "user " + user + " gets no dead letters that group " + owner + " may have in its former topics "
                        + denied,
                "They are kept. To read them, add a grant for each topic: raftmq user alter " + user + " --receive "
                        + denied.get(0));
    }

    public enum Kind {
        PERMISSION("Check the client's credentials, and the user's grants with raftmq user list."),
        GROUP_MODE("Stop the group's members of the other kind. This one then continues the group."),
        FILTER("Correct the consumer's filter expression."),
        SUBSCRIPTION("Check that the topic exists, and compare the subscriptions of the group's members."),
        DUPLICATE_CLIENT("Give each process its own client id."),
        LIMIT("Remove what is no longer used, so that the limit is not reached."),
        COMMIT("The group's position was not stored. Keep the consumer running until its commits succeed."),
        ACK("The message will be delivered again. Acknowledge it sooner, or allow a longer invisible time."),
        RETRY("The failed message was not stored for its retry. Keep the consumer running, and remove the cause."),
        SEND(
                "The producer is not told, and does not retry. Use synchronous or asynchronous sends for messages that matter."),
        TRANSACTION("Keep a producer of the group running, so that it can answer the transaction's check."),
        PROPERTY("The send is not refused. Change or remove the property; see docs/reference/rocketmq-properties.md."),
        INVALID("Correct the client's settings."),
        QUOTA("The client is slowed down. If that is not intended, raise the limit with raftmq quota set."),
        UNAVAILABLE("The client retries. If this lasts, check the nodes and the partitions' leaders.");

        private final String advice;

        Kind(String advice) {
            this.advice = advice;
        }

        public static Kind of(ErrorCode code) {
            return switch (code) {
                case FORBIDDEN, UNAUTHENTICATED -> PERMISSION;
                case WRONG_GROUP_MODE -> GROUP_MODE;
                case BAD_FILTER -> FILTER;
                case SUBSCRIPTION_CONFLICT, STALE_SUBSCRIPTION, UNKNOWN_TOPIC, UNKNOWN_GROUP -> SUBSCRIPTION;
                case QUOTA_EXCEEDED -> QUOTA;
                case NOT_LEADER, NOT_META_LEADER, NOT_READY, TIMED_OUT, BUSY, DISK_FULL, DAMAGED_DATA, INTERNAL ->
                    UNAVAILABLE;
                default -> INVALID;
            };
        }

        /** General advice, for a caller that has none more specific. */
        public String advice() {
            return advice;
        }

        /** Whether the client gets past it by retrying, with nobody's help. */
        public boolean isTemporary() {
            return this == QUOTA || this == UNAVAILABLE;
        }

        /** Its name in metrics and reports. */
        public String label() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }
}
