package io.raftmq.broker.gateway.remoting.consume;

import io.raftmq.broker.gateway.remoting.cluster.ClientDirectory.Member;
import io.raftmq.broker.gateway.remoting.session.Exchange;
import io.raftmq.client.wire.proto.GatewayConsumer;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** What membership needs of POP. Consumers that pop and consumers that pull send the same heartbeats. */
public interface PopMode {
    /** The listener gets each group that moves between popping and pulling. */
    void onChange(Consumer<String> changed);

    boolean allPop(String group);

    /** The members to register as classic ones. */
    List<Member> classicMembers(String group);

    GatewayConsumer annotate(Exchange exchange, GatewayConsumer consumer);

    CompletableFuture<?> heard(Exchange exchange, Collection<GatewayConsumer> consumers);

    CompletableFuture<?> unregister(Exchange exchange, String group);
}
