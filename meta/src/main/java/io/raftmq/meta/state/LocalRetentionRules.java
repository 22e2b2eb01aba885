package io.raftmq.meta.state;

import static io.raftmq.meta.model.TopicConfig.UNLIMITED;

import io.raftmq.client.wire.proto.TopicSettings;
import io.raftmq.client.wire.proto.TopicSettingsChange;
import io.raftmq.meta.model.LocalRetention;
import org.jspecify.annotations.Nullable;

/** Decides a topic's local retention. Either limit turns tiered storage on, and a time of 0 turns it off. */
final class LocalRetentionRules {
    private LocalRetentionRules() {}

    static LocalRetention of(TopicSettings asked) {
        return changed(
                LocalRetention.OFF,
                asked.hasLocalRetentionMs() ? asked.getLocalRetentionMs() : null,
                asked.hasLocalRetentionBytes() ? asked.getLocalRetentionBytes() : null);
    }

    static LocalRetention changed(LocalRetention now, TopicSettingsChange change) {
        return changed(
                now,
                change.hasLocalRetentionMs() ? change.getLocalRetentionMs() : null,
                change.hasLocalRetentionBytes() ? change.getLocalRetentionBytes() : null);
    }

    private static LocalRetention changed(LocalRetention now, @Nullable Long ms, @Nullable Long bytes) {
        Bounds.check(
                ms == null || ms >= UNLIMITED,
                "local_retention_ms is " + ms + "; it must be -1 (unlimited), 0 (off) or positive");
        boolean limitsSize = bytes != null && bytes > 0;
        Bounds.check(
                bytes == null || bytes == UNLIMITED || limitsSize,
                "local_retention_bytes is " + bytes + "; it must be -1 (unlimited) or positive");
        if (ms != null && ms == 0) {
            Bounds.check(!limitsSize, "a local retention that is off cannot have a size limit; give only one of them");
            return LocalRetention.OFF;
        }
        if (ms == null && !limitsSize && !now.isOn()) {
            return now;
        }
        LocalRetention base = now.isOn() ? now : new LocalRetention(UNLIMITED, UNLIMITED);
        LocalRetention next = new LocalRetention(ms == null ? base.ms() : ms, bytes == null ? base.bytes() : bytes);
        Bounds.check(
                next.ms() != UNLIMITED || next.bytes() != UNLIMITED,
                "a local retention needs a time or a size limit; to stop uploads, set it to off");
        return next;
    }
}
