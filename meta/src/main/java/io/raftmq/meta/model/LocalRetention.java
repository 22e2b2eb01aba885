package io.raftmq.meta.model;

/**
 * How much of a tiered topic stays on local disks after its upload. Either limit can be {@link TopicConfig#UNLIMITED}, but not both.
 *
 * @param bytes per partition
 */
public record LocalRetention(long ms, long bytes) {
    /** Nothing is uploaded. What was archived before stays readable. */
    public static final LocalRetention OFF = new LocalRetention(0, 0);

    public boolean isOn() {
        return ms != 0;
    }
}
