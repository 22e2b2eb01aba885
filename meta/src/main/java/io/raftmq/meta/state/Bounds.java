package io.raftmq.meta.state;

import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.FilterSyntax;
import io.raftmq.client.wire.SystemTopic;
import io.raftmq.meta.limit.Limit;
import io.raftmq.meta.model.MetaException;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.record.FeatureLevel;
import java.util.regex.Pattern;

/** The bounds of everything that comes from outside, and the refusals when it breaks them. */
final class Bounds {
    static final int MAX_NODE_ID = 1_000_000;
    static final int MAX_NODES = 1_000;
    static final int MAX_DIRECTORIES_PER_NODE = 100;
    static final int MAX_PARTITIONS_PER_TOPIC = 10_000;
    /** Each partition is a Raft group with threads and timers on its nodes. */
    static final int MAX_PARTITIONS = 50_000;

    static final int MAX_TOPICS = 50_000;
    static final int MAX_GROUPS = 100_000;
    static final int MAX_QUOTAS = 10_000;
    static final int MAX_USERS = 10_000;
    static final int MAX_GRANTS_PER_USER = 1_000;
    static final int MAX_MEMBERS_PER_GROUP = 10_000;
    /** As many as a partition keeps offsets for, so that a new member always finds one of a departed member to replace. */
    static final int MAX_BROADCAST_MEMBERS = 1_000;

    static final int MAX_SUBSCRIPTIONS = 1_000;

    /** Of all groups whose subscriptions take more than {@link #SMALL_SUBSCRIPTIONS}: every node has them in memory. */
    static final int MAX_SUBSCRIPTION_CHARS = 32 << 20;

    static final int SMALL_SUBSCRIPTIONS = 1_024;
    static final int MAX_ID_CHARS = 255;
    static final int MAX_REPORTS = 10_000;
    static final int MAX_PEERS = 100;
    static final int MAX_DAMAGED = 1_000;

    private static final Pattern NAME = Pattern.compile("[a-zA-Z0-9_.%|-]+");
    /** No "%", which begins the names that the cluster itself uses, and nothing that means something in a login. */
    private static final Pattern USER = Pattern.compile("[a-zA-Z0-9_.@-]{1,127}");

    private static final Pattern RACK = Pattern.compile("[a-zA-Z0-9_.-]{0,64}");
    private static final Pattern PRINTABLE = Pattern.compile("[\\p{Graph} ]{1,255}");

    private Bounds() {}

    static void filter(String topic, String filter, MetadataImage image) {
        int limit = image.featureLevel() >= FeatureLevel.MEMBER_SUBSCRIPTIONS
                ? FilterSyntax.MAX_TAG_LIST_CHARS
                : FilterSyntax.MAX_CHARS;
        check(
                filter.length() <= limit,
                "the filter of topic " + topic + " is longer than " + limit + " characters, the limit at feature level "
                        + image.featureLevel());
    }

    /** A topic's or group's name. */
    static String name(String what, String name, MetadataImage image) {
        if (name(what, name).contains("|") && image.featureLevel() < FeatureLevel.CLASSIC_GROUPS) {
            throw new MetaException(
                    ErrorCode.INVALID_NAME,
                    what + " name " + quoted(name) + " contains \"|\", which needs feature level "
                            + FeatureLevel.CLASSIC_GROUPS + "; the cluster has " + image.featureLevel());
        }
        return name;
    }

    private static String name(String what, String name) {
        int most = what.equals("group") ? SystemTopic.MAX_NAME_CHARS : SystemTopic.maxChars(name);
        if (name.length() > most || !NAME.matcher(name).matches() || name.equals(".") || name.equals("..")) {
            throw new MetaException(
                    ErrorCode.INVALID_NAME,
                    what + " name " + quoted(name)
                            + " is not valid: use 1 to 127 characters from a-z A-Z 0-9 _ . % | -, and neither \".\" nor \"..\"");
        }
        return name;
    }

    /** Refuses what older nodes could not replay or carry on. */
    static void level(String what, int needed, MetadataImage image) {
        if (image.featureLevel() < needed) {
            throw new MetaException(
                    ErrorCode.FEATURE_LEVEL,
                    what + " needs feature level " + needed + ", and the cluster has " + image.featureLevel()
                            + ": upgrade all nodes, then run raftmq cluster alter --feature-level " + needed);
        }
    }

    /** A user's name. */
    static String user(String name) {
        if (!USER.matcher(name).matches()) {
            throw new MetaException(
                    ErrorCode.INVALID_NAME,
                    "user name " + quoted(name) + " is not valid: use 1 to 127 characters from a-z A-Z 0-9 _ . @ -");
        }
        return name;
    }

    /** A name, or the beginning of names followed by a star. */
    static String pattern(String what, String pattern) {
        if (!pattern.equals("*")) {
            name(what, pattern.endsWith("*") ? pattern.substring(0, pattern.length() - 1) : pattern);
        }
        return pattern;
    }

    static String rack(String rack) {
        check(
                RACK.matcher(rack).matches(),
                "rack " + quoted(rack) + " is not valid: use at most 64 characters from a-z A-Z 0-9 _ . -");
        return rack;
    }

    /** A client's own id. */
    static String id(String what, String id) {
        check(PRINTABLE.matcher(id).matches(), what + " must be 1 to 255 printable ASCII characters");
        return id;
    }

    static void range(String what, long value, long min, long max) {
        check(value >= min && value <= max, what + " is " + value + "; it must be " + min + " to " + max);
    }

    static void roomForGroup(MetadataImage image) {
        check(
                image.groups().size() < MAX_GROUPS,
                "the cluster has reached its limit of " + MAX_GROUPS
                        + " consumer groups; delete unused ones with raftmq group delete");
    }

    static void atMost(String what, int count, int max) {
        check(count <= max, count + " " + what + "; at most " + max + " are allowed");
    }

    /** The same with the limit's advice. */
    static void atMost(String what, int count, int max, Limit limit) {
        if (count > max) {
            throw invalid(count + " " + what + "; at most " + max + " are allowed. " + limit.advice());
        }
    }

    static void check(boolean holds, String otherwise) {
        if (!holds) {
            throw invalid(otherwise);
        }
    }

    static MetaException invalid(String message) {
        return new MetaException(ErrorCode.INVALID_ARGUMENT, message);
    }

    /** Hostile text, fit for a message. */
    static String quoted(String text) {
        String shown = text.length() > 40 ? text.substring(0, 40) + "..." : text;
        return '"' + shown.replaceAll("[^\\p{Graph} ]", "?") + '"';
    }
}
