package io.raftmq.client.request;

import io.raftmq.client.RequesterOptions;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashSet;
import java.util.Set;
import java.util.TreeSet;

/** The topics that a replier writes to. A request names its reply topic, and must not borrow the replier's permissions. */
public final class ReplyTopics {
    /** Further default reply topics, separated by commas, for programs that cannot be changed. */
    static final String PROPERTY = "raftmq.reply.topics";

    private final Set<String> names;
    private final boolean anonymous;

    private ReplyTopics(Collection<String> names, boolean anonymous) {
        this.names = Set.copyOf(names);
        this.anonymous = anonymous;
    }

    /** These and no others. */
    public static ReplyTopics only(Collection<String> names) {
        if (names.isEmpty()) {
            throw new IllegalArgumentException("a replier needs at least one reply topic");
        }
        return new ReplyTopics(names, false);
    }

    /**
     * The default reply topic and those of the system property.
     *
     * @param anonymous whether the replier has no credentials. It can then write only where every client can, so it also replies
     *     to requesters that chose another topic
     */
    public static ReplyTopics defaults(boolean anonymous) {
        Set<String> names = new HashSet<>(Set.of(RequesterOptions.DEFAULT_REPLY_TOPIC));
        Arrays.stream(System.getProperty(PROPERTY, "").split(",", -1))
                .map(String::strip)
                .filter(name -> !name.isEmpty())
                .forEach(names::add);
        return new ReplyTopics(names, anonymous);
    }

    boolean allow(ReplyAddress address) {
        return names.contains(address.partition().topic()) || (anonymous && address.hasGeneratedRequesterId());
    }

    @Override
    public String toString() {
        return new TreeSet<>(names).toString();
    }
}
