package io.raftmq.broker.gateway.grpc.codec;

import io.raftmq.broker.gateway.common.TopicNames;
import io.raftmq.broker.gateway.grpc.proto.Code;
import io.raftmq.client.wire.SystemTopic;

/** Converts between a name within a namespace and the cluster's name for it. The form is that of a classic client's {@code setNamespace}. */
public final class Namespaces {
    private static final char SEPARATOR = '%';

    private Namespaces() {}

    /** A name that already has this namespace stays as it is. The result is not checked. */
    public static String qualify(String namespace, String name) {
        int start = prefixLength(name);
        return namespace.isEmpty() || name.isEmpty() || name.equals(TopicNames.TRACE) || hasAt(start, namespace, name)
                ? name
                : name.substring(0, start) + namespace + SEPARATOR + name.substring(start);
    }

    public static String strip(String namespace, String name) {
        int start = prefixLength(name);
        return !namespace.isEmpty() && hasAt(start, namespace, name)
                ? name.substring(0, start) + name.substring(start + namespace.length() + 1)
                : name;
    }

    /** With a separator in it, a namespace could reach the names of another. */
    public static void check(String namespace) {
        if (namespace.indexOf(SEPARATOR) >= 0) {
            throw new StatusException(
                    Code.BAD_REQUEST,
                    "the namespace " + StatusException.quote(namespace) + " must not contain " + SEPARATOR);
        }
    }

    private static boolean hasAt(int start, String namespace, String name) {
        int end = start + namespace.length();
        return name.length() > end && name.charAt(end) == SEPARATOR && name.startsWith(namespace, start);
    }

    private static int prefixLength(String name) {
        SystemTopic kind = SystemTopic.kindOf(name);
        return kind == null ? 0 : kind.of("").length();
    }
}
