package io.raftmq.store;

/**
 * The permanent id of a Raft group: a topic's unique id and a partition number. A topic that is deleted and recreated
 * gets a new unique id, so it never sees the log of an earlier topic with the same name.
 *
 * @param topicUid the topic's unique id; 0 is the metadata group
 * @param partition the partition's number within the topic, from 0
 */
public record GroupId(long topicUid, int partition) implements Comparable<GroupId> {
    /** The one group that holds the cluster's metadata. */
    public static final GroupId METADATA = new GroupId(0, 0);

    public GroupId {
        if (topicUid < 0 || partition < 0) {
            throw new IllegalArgumentException(
                    "a group id must not have a negative part: " + topicUid + "-" + partition);
        }
    }

    /** Parses the format of {@link #toString()}. */
    public static GroupId parse(String text) {
        int dash = text.lastIndexOf('-');
        if (!text.startsWith("g") || dash < 2) {
            throw new IllegalArgumentException("not a group id: " + text);
        }
        return new GroupId(Long.parseLong(text.substring(1, dash)), Integer.parseInt(text.substring(dash + 1)));
    }

    @Override
    public int compareTo(GroupId other) {
        int byTopic = Long.compare(topicUid, other.topicUid);
        return byTopic != 0 ? byTopic : Integer.compare(partition, other.partition);
    }

    /** Written out for speed, see {@link PeerAddress}. */
    @Override
    public boolean equals(Object other) {
        return other instanceof GroupId that && topicUid == that.topicUid && partition == that.partition;
    }

    @Override
    public int hashCode() {
        return Long.hashCode(topicUid) * 31 + partition;
    }

    @Override
    public String toString() {
        return "g" + topicUid + "-" + partition;
    }
}
