package io.raftmq.broker.gateway.remoting.admin;

import io.raftmq.broker.gateway.common.TopicNames;
import io.raftmq.broker.gateway.remoting.codec.AclEntry;
import io.raftmq.broker.gateway.remoting.codec.AclEntry.Action;
import io.raftmq.broker.gateway.remoting.codec.AclEntry.Resource;
import io.raftmq.broker.gateway.remoting.codec.AclEntry.Type;
import io.raftmq.broker.gateway.remoting.codec.RefusedException;
import io.raftmq.broker.gateway.remoting.codec.ResponseCode;
import io.raftmq.client.wire.SystemTopic;
import io.raftmq.client.wire.proto.AlterUserRequest;
import io.raftmq.client.wire.proto.Grants;
import io.raftmq.meta.model.NameSet;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Converts between ACL 2.0 entries and grants. A change does not depend on what the user has, so it can be repeated. */
final class AclGrants {
    private static final String NO_NAME = NameSet.EXCEPT + "*";

    private AclGrants() {}

    /** One entry for each resource and decision. */
    static List<AclEntry> entries(Grants grants) {
        Map<String, Set<Action>> topics = new TreeMap<>();
        grants.getSendList().forEach(pattern -> topics.put(pattern, EnumSet.of(Action.PUB)));
        grants.getReceiveList()
                .forEach(pattern -> topics.computeIfAbsent(pattern, key -> EnumSet.noneOf(Action.class))
                        .add(Action.SUB));
        List<AclEntry> entries = new ArrayList<>();
        topics.forEach((pattern, actions) -> entries.add(entry(Type.TOPIC, pattern, actions)));
        grants.getGroupsList().forEach(pattern -> entries.add(entry(Type.GROUP, pattern, Set.of(Action.SUB))));
        return entries;
    }

    private static AclEntry entry(Type type, String pattern, Set<Action> actions) {
        boolean allows = !NameSet.isException(pattern);
        String name = allows ? pattern : pattern.substring(NameSet.EXCEPT.length());
        return new AclEntry(
                new Resource(type, type == Type.TOPIC ? TopicNames.toClient(name) : name),
                actions,
                List.of(),
                allows,
                false);
    }

    /** As in RocketMQ, an entry replaces the earlier one for its resource, and Pub means nothing for a group. */
    static AlterUserRequest.Builder replacing(List<AclEntry> entries) {
        require(!entries.isEmpty(), "the ACL has no entries");
        Grants.Builder grant = Grants.newBuilder();
        Grants.Builder revoke = Grants.newBuilder();
        boolean deniesAllTopics = false;
        for (AclEntry entry : entries) {
            check(entry);
            revoke.mergeFrom(allFor(entry.resource()));
            String pattern = (entry.allows() ? "" : NameSet.EXCEPT) + pattern(entry.resource());
            if (entry.resource().type() == Type.GROUP) {
                if (entry.covers(Action.SUB)) {
                    grant.addGroups(pattern);
                }
            } else if (pattern.equals(NO_NAME)) {
                deniesAllTopics = true;
            } else {
                if (entry.covers(Action.PUB)) {
                    grant.addSend(pattern);
                }
                if (entry.covers(Action.SUB)) {
                    grant.addReceive(pattern);
                }
            }
        }
        if (deniesAllTopics) {
            // That is the default. The exception would also deny a group its retries, so it is neither added nor
            // revoked.
            List<String> others = revoke.getSendList().stream()
                    .filter(pattern -> !pattern.equals(NO_NAME))
                    .toList();
            revoke.clearSend().clearReceive().addAllSend(others).addAllReceive(others);
        }
        return AlterUserRequest.newBuilder().setGrant(grant).setRevoke(revoke);
    }

    /** Every grant and exception that is shown as this resource. */
    static Grants allFor(Resource resource) {
        String pattern = pattern(resource);
        List<String> all = Stream.of(pattern, NameSet.EXCEPT + pattern, resource.pattern())
                .distinct()
                .toList();
        return resource.type() == Type.GROUP
                ? Grants.newBuilder().addAllGroups(all).build()
                : Grants.newBuilder().addAllSend(all).addAllReceive(all).build();
    }

    private static String pattern(Resource resource) {
        String quoted = RefusedException.quote(resource.toString());
        require(
                resource.type() == Type.TOPIC || resource.type() == Type.GROUP,
                "RaftMQ has no grant for the resource " + quoted
                        + "; name topics and groups, as in Topic:*,Group:*, or use a Super user");
        require(resource.isValid(), quoted + " is not a valid name, or a prefix followed by *");
        return resource.type() == Type.TOPIC ? TopicNames.toNative(resource.pattern()) : resource.pattern();
    }

    private static void check(AclEntry entry) {
        require(
                entry.sourceIps().isEmpty(),
                "RaftMQ's grants apply to every source address; leave out the addresses, and restrict them in the network");
        require(!entry.isDefault(), "RaftMQ has no Default policy; use a Custom entry for Topic:* or Group:*");
        require(
                entry.actionsWithoutGrant().isEmpty(),
                "RaftMQ has no grant for the actions " + entry.actionsWithoutGrant()
                        + "; use Pub and Sub. Sub includes Get and List, and only a Super user may create, update or delete");
        // Such a prefix would cover dead letters under only one of their two names.
        require(
                entry.resource().type() != Type.TOPIC
                        || !entry.resource().pattern().matches("%D(LQ?|E|EAD?)\\*"),
                "write the prefix for dead letters as " + SystemTopic.DLQ.of("*"));
    }

    static void require(boolean valid, String otherwise) {
        if (!valid) {
            throw new RefusedException(ResponseCode.INVALID_PARAMETER, otherwise);
        }
    }
}
