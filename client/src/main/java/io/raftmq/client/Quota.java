package io.raftmq.client;

/**
 * A cluster-wide rate limit, of which each node enforces its share. A burst of one second's quota passes at once.
 * Further requests are refused with a time to wait, which producers and consumers observe automatically. A rate of 0
 * means no limit.
 *
 * @param kind what is limited
 * @param name the topic, consumer group or {@link ClientOptions#clientId()}; or {@link #EACH}
 * @param sendMessages messages sent per second; a group has no send limits
 * @param sendBytes bytes sent per second, counted as batches on the wire
 * @param receiveMessages messages received per second
 * @param receiveBytes bytes of batches received per second
 */
public record Quota(
        Kind kind, String name, long sendMessages, long sendBytes, long receiveMessages, long receiveBytes) {
    /**
     * The name of the default quota, which applies separately to each topic, group or client that has none of its own.
     */
    public static final String EACH = "*";

    /** What a quota limits. */
    public enum Kind {
        /** All sends to a topic and all deliveries from it. */
        TOPIC,
        /** All deliveries to a consumer group. */
        GROUP,
        /** All sends and deliveries of one client id. */
        CLIENT
    }

    public Quota {
        Checks.require(!name.isEmpty(), "a quota name must not be empty");
        Checks.require(
                sendMessages >= 0 && sendBytes >= 0 && receiveMessages >= 0 && receiveBytes >= 0,
                "quota limits must not be negative");
    }
}
