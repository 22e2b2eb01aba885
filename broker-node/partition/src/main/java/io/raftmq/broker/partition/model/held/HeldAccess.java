package io.raftmq.broker.partition.model.held;

import java.util.function.Predicate;

/**
 * Whose timers and transactions a request may see and decide. A held message is owned by the user who sent it; one without
 * an owner is open to every user with the send grant for the topic.
 *
 * @param user who makes the request; {@link #NO_OWNER} if that restricts nothing
 * @param groups the groups that the user may act as
 */
public record HeldAccess(String user, Predicate<String> groups) {
    /** The owner of what was sent without a login, or before owners were recorded. */
    public static final String NO_OWNER = "";

    /** For administrators, and where no login is needed. */
    public static final HeldAccess ALL = new HeldAccess(NO_OWNER, group -> true);

    public boolean coversTimer(String owner) {
        return user.equals(NO_OWNER) || owner.equals(NO_OWNER) || owner.equals(user);
    }

    public boolean coversTransaction(String owner, String producerGroup) {
        return coversTimer(owner) || groups.test(producerGroup);
    }
}
