package io.raftmq.broker.gateway.remoting.admin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.raftmq.broker.api.Request;
import io.raftmq.broker.gateway.remoting.codec.Command;
import io.raftmq.broker.gateway.remoting.codec.JsonBody;
import io.raftmq.broker.gateway.remoting.codec.RefusedException;
import io.raftmq.broker.gateway.remoting.codec.ResponseCode;
import io.raftmq.broker.gateway.remoting.session.CommandTable;
import io.raftmq.broker.gateway.remoting.session.Exchange;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.AlterGroupRequest;
import io.raftmq.client.wire.proto.DeleteGroupRequest;
import io.raftmq.client.wire.proto.GroupSettings;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.record.FeatureLevel;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Creates, lists and deletes consumer groups. Tools send each change to every broker, so a repeat succeeds. */
final class GroupConfigHandlers {
    private static final int UPDATE_AND_CREATE_SUBSCRIPTIONGROUP = 200;
    private static final int GET_ALL_SUBSCRIPTIONGROUP_CONFIG = 201;
    private static final int DELETE_SUBSCRIPTIONGROUP = 207;
    private static final int GET_SUBSCRIPTIONGROUP_CONFIG = 352;
    private static final int DEFAULT_RETRIES = 16;

    private final Catalog catalog;

    GroupConfigHandlers(Catalog catalog) {
        this.catalog = catalog;
    }

    void register(CommandTable table) {
        table.register(UPDATE_AND_CREATE_SUBSCRIPTIONGROUP, this::update);
        table.register(GET_ALL_SUBSCRIPTIONGROUP_CONFIG, this::configs);
        table.register(DELETE_SUBSCRIPTIONGROUP, GroupConfigHandlers::delete);
        table.register(GET_SUBSCRIPTIONGROUP_CONFIG, this::config);
    }

    static RefusedException missing(String group) {
        return new RefusedException(
                ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST,
                "group " + RefusedException.quote(group) + " does not exist; create it with mqadmin updateSubGroup");
    }

    /** Stores only settings: the first consumer chooses the protocol. */
    private CompletableFuture<Command> update(Exchange exchange) {
        exchange.requireAdministrator();
        JsonNode config = JsonBody.read(exchange.request());
        String group = config.path("groupName").asText("");
        int retries = config.path("retryMaxTimes").asInt(DEFAULT_RETRIES);
        if (!config.path("consumeEnable").asBoolean(true)) {
            throw new RefusedException(
                    ResponseCode.INVALID_PARAMETER,
                    "group " + RefusedException.quote(group)
                            + " cannot be disabled; withdraw its users' grants with raftmq user alter");
        }
        int mostRetries = io.raftmq.meta.model.GroupSettings.MOST_ATTEMPTS - 1;
        if (retries < 0 || retries > mostRetries) {
            throw new RefusedException(
                    ResponseCode.INVALID_PARAMETER,
                    "retryMaxTimes of group " + RefusedException.quote(group) + " must be from 0 to " + mostRetries);
        }
        GroupSettings.Builder change = GroupSettings.newBuilder().setMaxAttempts(retries + 1);
        GroupRetryPolicies.read(config).ifPresent(change::setRetry);
        if (exchange.image().featureLevel() >= FeatureLevel.TAKEOVER) {
            change.setFifo(config.path("consumeMessageOrderly").asBoolean(false));
        }
        AlterGroupRequest header = AlterGroupRequest.newBuilder()
                .setGroup(group)
                .setChange(change)
                .setDeclare(true)
                .build();
        return exchange.call(Request.of(ApiKey.ALTER_GROUP, header))
                .thenApply(altered -> exchange.request().success());
    }

    /** RocketMQ counts retries and RaftMQ attempts; each has 16 by default. */
    private static int retries(MetadataImage image, String group) {
        return Catalog.isNative(image, group) || image.groupSettings().containsKey(group)
                ? image.settingsOf(group).maxAttempts() - 1
                : DEFAULT_RETRIES;
    }

    private static CompletableFuture<Command> delete(Exchange exchange) {
        exchange.requireAdministrator();
        DeleteGroupRequest header = DeleteGroupRequest.newBuilder()
                .setGroup(exchange.request().text("groupName"))
                .build();
        return TopicChangeHandlers.unless(
                        ErrorCode.UNKNOWN_GROUP, exchange.call(Request.of(ApiKey.DELETE_GROUP, header)))
                .thenApply(deleted -> exchange.request().success());
    }

    private CompletableFuture<Command> configs(Exchange exchange) {
        return catalog.catchUp(exchange).thenApply(image -> {
            ObjectNode body = JsonBody.object();
            body.set("dataVersion", Bodies.dataVersion(image));
            ObjectNode configs = body.putObject("subscriptionGroupTable");
            catalog.groups(exchange).forEach(group -> configs.set(group, describe(image, group)));
            return Bodies.response(exchange, body)
                    .withFields(Map.of("totalGroupNum", Integer.toString(configs.size())));
        });
    }

    private CompletableFuture<Command> config(Exchange exchange) {
        String group = exchange.request().text("group");
        exchange.requireGroup(group);
        return catalog.catchUp(exchange).thenApply(image -> {
            if (!catalog.groups(exchange).contains(group)) {
                throw missing(group);
            }
            return Bodies.response(exchange, describe(image, group));
        });
    }

    /** Tools fill in RocketMQ's defaults for the other fields. */
    private static ObjectNode describe(MetadataImage image, String group) {
        ObjectNode config = JsonBody.object()
                .put("groupName", group)
                .put("consumeEnable", true)
                .put("retryQueueNums", 1)
                .put("consumeMessageOrderly", image.settingsOf(group).fifo())
                .put("retryMaxTimes", retries(image, group));
        GroupRetryPolicies.write(image.settingsOf(group).retry(), config);
        return config;
    }
}
