package io.raftmq.client;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * A message that a consumer group could not process, kept in that group's dead letter queue.
 *
 * <p>A consumer can subscribe to {@code %DLQ%GROUP} like a topic. The messages it receives keep their ids, have the
 * topic {@code %DLQ%GROUP/TOPIC}, and describe their failure in the properties named by this class's constants.
 *
 * @param group the consumer group that owns the dead letter
 * @param topic the message's original topic
 * @param messageId the message's id
 * @param number the position in the partition's dead letter queue, which increases over time
 * @param reason why the message was dead-lettered
 * @param attempts the number of deliveries that counted as attempts
 * @param firstFailure when the first attempt failed, in group time
 * @param lastFailure when the message was dead-lettered
 * @param note the consumer's description of the last failure, such as its exception; may be empty
 * @param message the message, or null if it was not requested or is in a damaged archived object
 */
public record DeadLetter(
        String group,
        String topic,
        MessageId messageId,
        long number,
        Reason reason,
        int attempts,
        Instant firstFailure,
        Instant lastFailure,
        String note,
        @Nullable MessageView message) {
    /** The property of a consumed dead letter that holds its {@link Reason}. */
    public static final String REASON_PROPERTY = "DLQ_REASON";
    /** The property of a consumed dead letter that holds its number of attempts. */
    public static final String ATTEMPTS_PROPERTY = "DLQ_ATTEMPTS";
    /** The property of a consumed dead letter that holds the time of its first failure. */
    public static final String FIRST_FAILURE_PROPERTY = "DLQ_FIRST_FAILURE";
    /** The property of a consumed dead letter that holds the time when it was dead-lettered. */
    public static final String LAST_FAILURE_PROPERTY = "DLQ_LAST_FAILURE";
    /** The property of a consumed dead letter that holds the consumer's note. It is absent if there was none. */
    public static final String NOTE_PROPERTY = "DLQ_NOTE";

    /** Why a message was dead-lettered. */
    public enum Reason {
        /** A newer broker gave a reason that this client does not know. */
        UNKNOWN,
        /** A consumer reported that the last attempt failed. */
        FAILED,
        /** The lease of the last attempt expired. */
        TIMED_OUT,
        /** A consumer rejected the message. */
        REJECTED,
        /** The message's time to live expired. */
        EXPIRED;

        private static final Reason[] ALL = values();

        /** Returns the reason with the given wire code, or UNKNOWN. */
        public static Reason of(int code) {
            return code >= 0 && code < ALL.length ? ALL[code] : UNKNOWN;
        }
    }
}
