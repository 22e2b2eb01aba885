package io.raftmq.broker.gateway.remoting.admin;

import io.raftmq.broker.access.Access;
import io.raftmq.broker.cluster.MetadataSpread;
import io.raftmq.broker.gateway.common.Futures;
import io.raftmq.broker.gateway.common.TopicNames;
import io.raftmq.broker.gateway.remoting.codec.ClientKind;
import io.raftmq.broker.gateway.remoting.codec.Command;
import io.raftmq.broker.gateway.remoting.codec.RefusedException;
import io.raftmq.broker.gateway.remoting.codec.ResponseCode;
import io.raftmq.broker.gateway.remoting.context.GatewayContext;
import io.raftmq.broker.gateway.remoting.route.Routes;
import io.raftmq.broker.gateway.remoting.session.Exchange;
import io.raftmq.client.wire.SystemTopic;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.model.Topic;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/** The topics and groups that a user may see, under the names that RocketMQ clients use. */
final class Catalog {
    private final GatewayContext context;

    Catalog(GatewayContext context) {
        this.context = context;
    }

    /**
     * Waits until this node's metadata is as new as the leader's, since a tool makes a change on one node and reads it on another.
     * Looking up a topic that does not exist does that. Without a metadata leader the local copy is used.
     */
    CompletableFuture<MetadataImage> catchUp(Exchange exchange) {
        return context.topics().find(exchange, TopicNames.AUTO_CREATE).handle((none, thrown) -> exchange.image());
    }

    /**
     * As {@link #catchUp}, and gives the other nodes a moment to do the same. Their routes come from their local copies, and a tool that
     * writes back a stale route undoes the last change.
     */
    CompletableFuture<MetadataImage> catchUpEverywhere(Exchange exchange) {
        CompletableFuture<Boolean> others = MetadataSpread.toOthers(
                context.node().links(),
                exchange.image(),
                context.node().config().nodeId());
        return catchUp(exchange).thenCombine(exchange.onLoop(others), (image, caughtUp) -> image);
    }

    /** Queue counts by topic. Every group has a retry topic, because mqadmin finds groups by them. */
    SortedMap<String, Integer> topics(Exchange exchange) {
        SortedMap<String, Integer> topics = new TreeMap<>();
        groups(exchange).forEach(group -> topics.put(SystemTopic.RETRY.of(group), 1));
        for (Topic topic : exchange.image().topics().values()) {
            if (exchange.maySee(topic.name())) {
                topics.put(TopicNames.toClient(topic.name()), topic.partitions());
            }
        }
        return topics;
    }

    SortedSet<String> groups(Exchange exchange) {
        SortedSet<String> groups = new TreeSet<>(context.clients().consumerGroups());
        groups.addAll(exchange.image().groups().keySet());
        groups.addAll(exchange.image().groupSettings().keySet());
        groups.removeIf(group -> !exchange.maySeeGroup(group));
        return groups;
    }

    /** The native names of the topics that a group is registered for or that a connected member subscribes to. */
    SortedSet<String> subscribed(MetadataImage image, String group) {
        SortedSet<String> topics = new TreeSet<>();
        image.group(group)
                .ifPresent(known -> topics.addAll(known.subscriptions().keySet()));
        context.clients()
                .members(group)
                .forEach(member -> member.consumer()
                        .getSubscriptionsList()
                        .forEach(subscription -> topics.add(TopicNames.toNative(subscription.getTopic()))));
        return topics;
    }

    /** Whether the group belongs to native clients. */
    static boolean isNative(MetadataImage image, String group) {
        return image.group(group).filter(known -> !known.classic()).isPresent();
    }

    /** Whether the request was sent to the second broker name, which has no queues of its own. */
    boolean isSecondBroker(Exchange exchange) {
        return exchange.connection().isNameServerPort()
                && context.routes().inventory(exchange.connection().listener()).size() > 1;
    }

    /**
     * The response to a deletion that was sent to the second broker name, which has no data of its own; else empty.
     * It cannot be a refusal, because tools ask every broker and stop at the first error.
     * The Go client asks only one broker, chosen at random, so its deletions always apply.
     */
    Optional<CompletableFuture<Command>> nothingToDelete(Exchange exchange) {
        return isSecondBroker(exchange) && ClientKind.of(exchange.request()) != ClientKind.GO
                ? Optional.of(CompletableFuture.completedFuture(exchange.request()
                        .success()
                        .withRemark(Routes.SECOND_BROKER + " stores nothing; delete from the broker " + Routes.BROKER)))
                : Optional.empty();
    }

    /** Completes when this node has what a tool has just changed through another. */
    static CompletableFuture<MetadataImage> newest(Exchange exchange, Access access) {
        return exchange.onLoop(access.newest()).exceptionally(thrown -> {
            throw new RefusedException(
                    ResponseCode.SERVICE_NOT_AVAILABLE,
                    "the metadata leader cannot be reached; try again: "
                            + Futures.cause(thrown).getMessage());
        });
    }
}
