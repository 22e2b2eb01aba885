package io.raftmq.broker.gateway.grpc.session;

import io.raftmq.broker.gateway.grpc.codec.Names;
import io.raftmq.broker.gateway.grpc.codec.Namespaces;
import io.raftmq.broker.gateway.grpc.proto.Resource;
import io.raftmq.client.wire.SystemTopic;

/** Turns the names in a client's requests into the cluster's, by {@code rocketmq.namespaces}. Owned by the client's event loop. */
public final class ClientNames {
    private final Client client;
    /** Node.js leaves the namespace out of most names, and Rust out of the header. */
    private final String ofHeader;

    private String namespace;
    private boolean separated;

    ClientNames(Client client, String ofHeader) {
        this.client = client;
        this.ofHeader = ofHeader;
        namespace = ofHeader;
        separated = client.node().separatesNamespaces();
    }

    public String topic(Resource resource) {
        String topic = Names.topic(resolve(resource));
        if (!separated && !namespace.isEmpty()) {
            client.node()
                    .namespaceClashes()
                    .used(
                            "grpc",
                            client.id(),
                            namespace,
                            topic,
                            () -> client.image().topic(topic).isPresent() && client.maySee(topic));
        }
        return topic;
    }

    public String group(Resource resource) {
        return Names.group(resolve(resource));
    }

    /** For reports, which also name what is invalid. */
    public String unchecked(Resource resource) {
        return separated ? Namespaces.qualify(namespaceOf(resource), resource.getName()) : resource.getName();
    }

    /** The namespace that this client's names are in; empty if it has none, or namespaces are ignored. */
    public String namespace() {
        return separated ? namespace : "";
    }

    /** A topic as this client names it. */
    public Resource toClient(String topic) {
        return Resource.newBuilder()
                .setResourceNamespace(namespace())
                .setName(Namespaces.strip(namespace(), topic))
                .build();
    }

    /** Whether the setting has changed what this client's names mean. */
    boolean isOutdated() {
        return !namespace.isEmpty() && separated != client.node().separatesNamespaces();
    }

    private String resolve(Resource resource) {
        String given = namespaceOf(resource);
        if (given.isEmpty()) {
            return resource.getName();
        }
        if (namespace.isEmpty()) {
            separated = client.node().separatesNamespaces();
        }
        if (separated) {
            Namespaces.check(given);
        }
        if (given.length() <= SystemTopic.MAX_NAME_CHARS) {
            namespace = given;
        }
        return unchecked(resource);
    }

    private String namespaceOf(Resource resource) {
        return resource.getResourceNamespace().isEmpty() ? ofHeader : resource.getResourceNamespace();
    }
}
