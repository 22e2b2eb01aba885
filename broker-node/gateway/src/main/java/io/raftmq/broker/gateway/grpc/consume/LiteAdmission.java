package io.raftmq.broker.gateway.grpc.consume;

import io.raftmq.broker.gateway.grpc.codec.StatusException;
import io.raftmq.broker.gateway.grpc.proto.ClientType;
import io.raftmq.broker.gateway.grpc.proto.Code;
import io.raftmq.broker.gateway.grpc.session.Client;
import io.raftmq.meta.model.LiteBinding;
import io.raftmq.meta.model.MetadataImage;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Matches lite consumers with groups that are bound to their topic. In any other group they would get everybody's messages. */
public final class LiteAdmission {
    private static final CompletableFuture<Boolean> ADMITTED = CompletableFuture.completedFuture(true);

    /** Marks a lite consumer, since its receives look like any others. */
    private record LiteConsumer() implements Client.Role {}

    private LiteAdmission() {}

    public static boolean isLite(ClientType type) {
        return type == ClientType.LITE_PUSH_CONSUMER || type == ClientType.LITE_SIMPLE_CONSUMER;
    }

    public static LiteBinding bindingOf(MetadataImage image, String group) {
        return image.storedSettingsOf(group).attributes().lite();
    }

    public static void noteType(Client client, ClientType type) {
        if (isLite(type)) {
            var unused = client.role(LiteConsumer.class, same -> new LiteConsumer());
        }
    }

    /** @param topics those in the settings, which some clients leave out */
    public static CompletableFuture<?> checkSettings(
            Client client, ClientType type, String group, List<String> topics) {
        noteType(client, type);
        if (isLite(type)) {
            return requireBound(client, group, topics);
        }
        if (bindingOf(client.image(), group).isSelective()) {
            throw new StatusException(
                    Code.ILLEGAL_CONSUMER_GROUP,
                    "group " + group + " takes only lite consumers; use one of those, or another group");
        }
        return ADMITTED;
    }

    static CompletableFuture<?> checkReceive(Client client, String group, String topic) {
        return client.roleIfAny(LiteConsumer.class) == null ? ADMITTED : requireBound(client, group, List.of(topic));
    }

    /** A refusal is confirmed with the metadata leader, since the group may just have been bound. */
    static CompletableFuture<?> requireBound(Client client, String group, List<String> topics) {
        if (refusal(client.image(), group, topics) == null) {
            return ADMITTED;
        }
        return client.catchUp().thenAccept(image -> {
            StatusException refusal = refusal(image, group, topics);
            if (refusal != null) {
                throw refusal;
            }
        });
    }

    private static @Nullable StatusException refusal(MetadataImage image, String group, List<String> topics) {
        LiteBinding lite = bindingOf(image, group);
        if (!lite.isBound()) {
            return new StatusException(
                    Code.ILLEGAL_CONSUMER_GROUP,
                    "group " + group + " takes no lite consumers; bind it with raftmq group alter " + group
                            + " --lite-bind-topic TOPIC");
        }
        return topics.stream().allMatch(lite.topic()::equals)
                ? null
                : new StatusException(
                        Code.ILLEGAL_TOPIC,
                        "group " + group + " is bound to topic " + lite.topic() + "; bind the consumer to the same");
    }
}
