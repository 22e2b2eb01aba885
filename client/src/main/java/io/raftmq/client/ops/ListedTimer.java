package io.raftmq.client.ops;

import io.raftmq.client.Admin;
import io.raftmq.client.Message;
import io.raftmq.client.PendingTimer;
import org.jspecify.annotations.Nullable;

/**
 * A row of a timer list.
 *
 * @param timerKey null if the timer has none, or if it was not read
 */
public record ListedTimer(PendingTimer timer, @Nullable String timerKey) {
    /** A partition's state has only the key's hash, so {@code withKey} reads the message, and needs the right to. */
    public static ListedTimer of(Admin admin, PendingTimer timer, boolean withKey) {
        String key = withKey
                ? admin.message(timer.messageId())
                        .map(message -> message.properties().get(Message.TIMER_KEY))
                        .orElse(null)
                : null;
        return new ListedTimer(timer, key);
    }
}
