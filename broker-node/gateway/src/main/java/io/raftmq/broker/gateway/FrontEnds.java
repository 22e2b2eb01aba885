package io.raftmq.broker.gateway;

import io.raftmq.broker.config.BrokerConfig;
import io.raftmq.broker.gateway.grpc.GrpcGateway;
import io.raftmq.broker.gateway.remoting.RemotingGateway;
import java.util.List;

/** Declares a node's gateways. The assembly, the status and the metrics use only {@link #all}. */
public record FrontEnds(FrontEnd<RemotingGateway> rocketMq, FrontEnd<GrpcGateway> grpc) {
    public FrontEnds(BrokerConfig.RocketMq settings) {
        this(declareRocketMq(settings.isOn()), declareGrpc(settings.grpcPort() >= 0));
    }

    /** In the order in which they start, including those that are off. */
    public List<FrontEnd<?>> all() {
        return List.of(rocketMq, grpc);
    }

    private static FrontEnd<RemotingGateway> declareRocketMq(boolean on) {
        FrontEnd<RemotingGateway> front = new FrontEnd<>(
                "rocketmq",
                "RocketMQ clients",
                on,
                "the ports for RocketMQ clients are not open yet",
                RemotingGateway::new);
        front.address("namesrv", RemotingGateway::nameServerAddress);
        front.address("rocketmq_broker", RemotingGateway::brokerAddress);
        front.count(
                "requests",
                "Requests received from RocketMQ clients",
                gateway -> gateway.counters().requests());
        front.count(
                "refused",
                "Requests of RocketMQ clients that failed, including lookups of missing topics",
                gateway -> gateway.counters().refused());
        front.count(
                "malformed",
                "Connections of RocketMQ clients closed because of a protocol error",
                gateway -> gateway.counters().malformed());
        front.count(
                "omitted.properties",
                "Message properties not delivered because RocketMQ's format cannot carry them",
                gateway -> gateway.counters().omittedProperties());
        front.count(
                "subscription.conflicts",
                "Times that the members of a RocketMQ group began to differ in their subscriptions; every node counts each",
                gateway -> gateway.counters().subscriptionConflicts());
        front.count(
                "conflict.skipped.messages",
                "Always 0 from 0.3.0: a RocketMQ group skips no message that one of its members subscribes to",
                gateway -> 0);
        return front;
    }

    private static FrontEnd<GrpcGateway> declareGrpc(boolean on) {
        FrontEnd<GrpcGateway> front = new FrontEnd<>(
                "grpc",
                "gRPC clients",
                on,
                "the port for gRPC clients is not open yet",
                (node, peers, checks) -> new GrpcGateway(node, peers, checks));
        front.address("grpc", gateway -> gateway.address());
        front.count(
                "requests",
                "Calls received from gRPC clients",
                gateway -> gateway.counters().requests());
        front.count(
                "refused",
                "Calls of gRPC clients that failed as a whole, including lookups of missing topics",
                gateway -> gateway.counters().refused());
        return front;
    }
}
