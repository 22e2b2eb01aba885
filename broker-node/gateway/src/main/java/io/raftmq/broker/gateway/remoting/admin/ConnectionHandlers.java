package io.raftmq.broker.gateway.remoting.admin;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.raftmq.broker.api.Request;
import io.raftmq.broker.filter.RocketMqFilters;
import io.raftmq.broker.gateway.common.TopicNames;
import io.raftmq.broker.gateway.remoting.cluster.ClientDirectory;
import io.raftmq.broker.gateway.remoting.codec.Command;
import io.raftmq.broker.gateway.remoting.codec.JsonBody;
import io.raftmq.broker.gateway.remoting.codec.RefusedException;
import io.raftmq.broker.gateway.remoting.codec.ResponseCode;
import io.raftmq.broker.gateway.remoting.context.GatewayContext;
import io.raftmq.broker.gateway.remoting.session.CommandTable;
import io.raftmq.broker.gateway.remoting.session.Exchange;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.FilterSyntax;
import io.raftmq.client.wire.proto.DescribeGroupRequest;
import io.raftmq.client.wire.proto.GatewayClient;
import io.raftmq.client.wire.proto.GatewayConsumer;
import io.raftmq.client.wire.proto.GatewaySubscription;
import io.raftmq.client.wire.proto.GroupMode;
import io.raftmq.meta.model.UnnamedFilter;
import java.time.Duration;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** The connected clients of a group, on whichever node they are. */
final class ConnectionHandlers {
    private static final int GET_CONSUMER_CONNECTION_LIST = 203;
    private static final int GET_PRODUCER_CONNECTION_LIST = 204;
    private static final int GET_CONSUMER_RUNNING_INFO = 307;
    private static final int GET_ALL_PRODUCER_INFO = 328;
    private static final int QUERY_SUBSCRIPTION_BY_CONSUMER = 345;
    private static final Duration CLIENT_TIMEOUT = Duration.ofSeconds(10);
    private static final String TAG = "TAG";

    private final GatewayContext context;

    ConnectionHandlers(GatewayContext context) {
        this.context = context;
    }

    void register(CommandTable table) {
        table.register(GET_CONSUMER_CONNECTION_LIST, this::consumers);
        table.register(GET_PRODUCER_CONNECTION_LIST, this::producers);
        table.register(GET_ALL_PRODUCER_INFO, this::allProducers);
        table.register(GET_CONSUMER_RUNNING_INFO, this::runningInfo);
        table.register(QUERY_SUBSCRIPTION_BY_CONSUMER, this::subscription);
    }

    /** Producer groups have no grants, so only an administrator sees their clients. */
    private CompletableFuture<Command> producers(Exchange exchange) {
        exchange.requireAdministrator();
        String group = exchange.request().text("producerGroup");
        List<GatewayClient> clients = producersOf(group);
        if (clients.isEmpty()) {
            throw new RefusedException(
                    ResponseCode.SYSTEM_ERROR,
                    "producer group " + RefusedException.quote(group) + " has no connected client");
        }
        return Bodies.completed(exchange, connections(clients));
    }

    /** The name server port reports none, or tools would count them twice. */
    private CompletableFuture<Command> allProducers(Exchange exchange) {
        exchange.requireAdministrator();
        ObjectNode body = JsonBody.object();
        ObjectNode groups = body.putObject("data");
        if (!exchange.connection().isNameServerPort()) {
            for (String group : context.clients().producerGroups()) {
                ArrayNode producers = groups.putArray(group);
                producersOf(group)
                        .forEach(client -> producers
                                .addObject()
                                .put("clientId", client.getId())
                                .put("remoteIP", "/" + client.getAddress())
                                .put("language", client.getLanguage())
                                .put("version", client.getVersion())
                                .put("lastUpdateTimestamp", client.getChangedMs()));
            }
        }
        return Bodies.completed(exchange, body);
    }

    private List<GatewayClient> producersOf(String group) {
        Map<String, GatewayClient> byId = new TreeMap<>();
        context.clients()
                .producers(group)
                .forEach(each -> byId.putIfAbsent(each.client().getId(), each.client()));
        return List.copyOf(byId.values());
    }

    private CompletableFuture<Command> consumers(Exchange exchange) {
        String group = exchange.request().text("consumerGroup");
        exchange.requireGroup(group);
        CompletableFuture<List<ClientDirectory.Member>> found = Catalog.isNative(exchange.image(), group)
                ? nativeMembers(exchange, group).thenApply(members -> withClassicDetails(group, members))
                : CompletableFuture.completedFuture(context.clients().members(group));
        return found.thenApply(members -> {
            GatewayConsumer newest = members.stream()
                    .max(Comparator.comparingLong(member -> member.client().getChangedMs()))
                    .orElseThrow(() -> new RefusedException(
                            ResponseCode.CONSUMER_NOT_ONLINE,
                            "consumer group " + RefusedException.quote(group) + " is not online"))
                    .consumer();
            ObjectNode body = connections(
                            members.stream().map(ClientDirectory.Member::client).toList())
                    .put("consumeType", newest.getConsumeType())
                    .put("messageModel", newest.getBroadcast() ? "BROADCASTING" : "CLUSTERING");
            if (!newest.getConsumeFrom().isEmpty()) {
                body.put("consumeFromWhere", newest.getConsumeFrom());
            }
            ObjectNode table = body.putObject("subscriptionTable");
            subscriptions(members).forEach((topic, subscription) -> table.set(topic, describe(subscription)));
            return Bodies.response(exchange, body);
        });
    }

    /** Classic clients in POP mode are members of a shared group. Tools reach them by their own ids. */
    private List<ClientDirectory.Member> withClassicDetails(String group, List<ClientDirectory.Member> members) {
        return members.stream()
                .map(member -> Objects.requireNonNullElse(
                        context.clients().member(group, UnnamedFilter.clientOf(member.id())), member))
                .distinct()
                .toList();
    }

    /** The metadata leader knows only the ids of native members. Tools show the version used here as HIGHER_VERSION. */
    private static CompletableFuture<List<ClientDirectory.Member>> nativeMembers(Exchange exchange, String group) {
        DescribeGroupRequest header =
                DescribeGroupRequest.newBuilder().setGroup(group).build();
        return exchange.call(Request.of(ApiKey.DESCRIBE_GROUP, header)).thenApply(response -> {
            GatewayConsumer consumer = GatewayConsumer.newBuilder()
                    .setConsumeType("CONSUME_PASSIVELY")
                    .setBroadcast(response.header().getMode() == GroupMode.BROADCAST)
                    .addAllSubscriptions(response.header().getSubscriptionsList().stream()
                            .map(ConnectionHandlers::fromNative)
                            .toList())
                    .build();
            GatewayClient.Builder client =
                    GatewayClient.newBuilder().setLanguage("OTHER").setVersion(Integer.MAX_VALUE);
            return response.header().getMembersList().stream()
                    .map(id -> new ClientDirectory.Member(client.setId(id).build(), consumer))
                    .toList();
        });
    }

    private static GatewaySubscription fromNative(io.raftmq.client.wire.proto.Subscription subscription) {
        String filter = RocketMqFilters.asWritten(subscription.getFilter());
        boolean sql = filter.startsWith(FilterSyntax.SQL_PREFIX);
        return GatewaySubscription.newBuilder()
                .setTopic(TopicNames.toClient(subscription.getTopic()))
                .setType(sql ? "SQL92" : TAG)
                .setExpression(sql ? filter.substring(FilterSyntax.SQL_PREFIX.length()) : filter)
                .build();
    }

    private CompletableFuture<Command> subscription(Exchange exchange) {
        String group = exchange.request().text("group");
        String topic = exchange.request().text("topic");
        exchange.requireGroup(group);
        ObjectNode body = JsonBody.object().put("group", group).put("topic", topic);
        GatewaySubscription subscription =
                subscriptions(context.clients().members(group)).get(topic);
        if (subscription != null) {
            body.set("subscriptionData", describe(subscription));
        }
        return Bodies.completed(exchange, body);
    }

    private CompletableFuture<Command> runningInfo(Exchange exchange) {
        Command request = exchange.request();
        String group = request.text("consumerGroup");
        String clientId = request.text("clientId");
        boolean stacks = request.isTrue("jstackEnable");
        exchange.requireGroup(group);
        if (stacks) {
            exchange.requireAdministrator(); // They cover the client's whole process.
        }
        ClientDirectory.Member member = context.clients().member(group, clientId);
        if (member == null) {
            throw new RefusedException(
                    ResponseCode.CONSUMER_NOT_ONLINE,
                    "group " + RefusedException.quote(group) + " has no RocketMQ client "
                            + RefusedException.quote(clientId));
        }
        Command relayed = Command.request(
                GET_CONSUMER_RUNNING_INFO,
                Map.of("consumerGroup", group, "clientId", clientId, "jstackEnable", Boolean.toString(stacks)));
        return exchange.onLoop(context.relay().send(member, relayed, CLIENT_TIMEOUT))
                .thenApply(response -> request.response(response.code())
                        .withRemark(Objects.requireNonNullElse(response.remark(), ""))
                        .withBody(response.body()));
    }

    /** By topic; where members differ, the newest. */
    private static Map<String, GatewaySubscription> subscriptions(List<ClientDirectory.Member> members) {
        Map<String, GatewaySubscription> byTopic = new TreeMap<>();
        members.stream()
                .sorted(Comparator.comparingLong(member -> member.client().getChangedMs()))
                .flatMap(member -> member.consumer().getSubscriptionsList().stream())
                .forEach(subscription -> byTopic.put(subscription.getTopic(), subscription));
        return byTopic;
    }

    private static ObjectNode describe(GatewaySubscription subscription) {
        String expression = subscription.getExpression();
        ObjectNode data = JsonBody.object()
                .put("topic", subscription.getTopic())
                .put("expressionType", subscription.getType())
                .put("subString", expression)
                .put("subVersion", 0);
        ArrayNode tags = data.putArray("tagsSet");
        ArrayNode codes = data.putArray("codeSet");
        if (subscription.getType().equals(TAG) && !expression.equals(FilterSyntax.ALL)) {
            Arrays.stream(expression.split("\\|\\|", -1))
                    .map(String::trim)
                    .filter(tag -> !tag.isEmpty())
                    .forEach(tag -> {
                        tags.add(tag);
                        codes.add(tag.hashCode());
                    });
        }
        return data;
    }

    private static ObjectNode connections(List<GatewayClient> clients) {
        ObjectNode body = JsonBody.object();
        ArrayNode connections = body.putArray("connectionSet");
        clients.forEach(client -> connections
                .addObject()
                .put("clientId", client.getId())
                .put("clientAddr", client.getAddress())
                .put("language", client.getLanguage())
                .put("version", client.getVersion()));
        return body;
    }
}
