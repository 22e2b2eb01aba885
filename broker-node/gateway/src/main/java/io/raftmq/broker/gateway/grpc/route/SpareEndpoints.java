package io.raftmq.broker.gateway.grpc.route;

import io.raftmq.broker.gateway.grpc.codec.Names;
import io.raftmq.broker.gateway.grpc.proto.Address;
import io.raftmq.broker.gateway.grpc.proto.AddressScheme;
import io.raftmq.broker.gateway.grpc.proto.Broker;
import io.raftmq.broker.gateway.grpc.proto.Endpoints;
import io.raftmq.broker.gateway.grpc.proto.MessageQueue;
import io.raftmq.broker.gateway.grpc.proto.Permission;
import io.raftmq.broker.gateway.grpc.proto.Resource;
import io.raftmq.broker.gateway.grpc.session.Client;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * Makes a Python producer that has lost its telemetry stream open another, without which it gets no transaction checks. By itself
 * it does so only every five minutes, but it opens one at once for endpoints that are new in a route. So its routes get unusable
 * queues, which name the addresses that it was given in another form. Owned by the client's event loop.
 */
public final class SpareEndpoints implements Client.Role {
    private static final int MAX_TOPICS = 1_000;

    /** Topics whose last route had them. The next one does not, so that they are new again if those streams break too. */
    private final Set<String> offered = new HashSet<>();

    private SpareEndpoints() {}

    /** Called for a running producer. One that is starting has no stream yet either. */
    public static void enable(Client client) {
        client.role(SpareEndpoints.class, same -> new SpareEndpoints());
    }

    /** The queues to add to a route; usually none. */
    static List<MessageQueue> queues(Client client, Resource topic, Endpoints given) {
        SpareEndpoints spares = client.roleIfAny(SpareEndpoints.class);
        if (spares == null || client.telemetry() != null || !spares.isDue(topic.getName())) {
            return List.of();
        }
        return otherForms(given).stream()
                .map(endpoints -> MessageQueue.newBuilder()
                        .setTopic(Names.echo(topic))
                        .setPermission(Permission.NONE)
                        .setBroker(Broker.newBuilder().setName("raftmq-checks").setEndpoints(endpoints))
                        .build())
                .toList();
    }

    private boolean isDue(String topic) {
        return !offered.remove(topic) && offered.size() < MAX_TOPICS && offered.add(topic);
    }

    /** Each address of a list alone, an IP address as a name, or a name in the other case. */
    private static List<Endpoints> otherForms(Endpoints given) {
        if (given.getAddressesCount() > 1) {
            return given.getAddressesList().stream()
                    .map(address -> Endpoints.newBuilder()
                            .setSchemeValue(given.getSchemeValue())
                            .addAddresses(address)
                            .build())
                    .toList();
        }
        Address only = given.getAddresses(0);
        String upper = only.getHost().toUpperCase(Locale.ROOT);
        String host = upper.equals(only.getHost()) ? upper.toLowerCase(Locale.ROOT) : upper;
        return List.of(Endpoints.newBuilder()
                .setScheme(AddressScheme.DOMAIN_NAME)
                .addAddresses(only.toBuilder().setHost(host))
                .build());
    }
}
