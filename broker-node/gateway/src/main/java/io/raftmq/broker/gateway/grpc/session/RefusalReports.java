package io.raftmq.broker.gateway.grpc.session;

import io.raftmq.broker.gateway.common.Futures;
import io.raftmq.broker.gateway.grpc.codec.StatusException;
import io.raftmq.broker.metrics.Refusal;
import io.raftmq.client.wire.ErrorCode;
import java.util.Objects;

/** Reports refusals that gRPC clients only write to their own log. */
public final class RefusalReports {
    private RefusalReports() {}

    public static void report(Client client, String group, String topic, Throwable thrown) {
        Throwable cause = Futures.cause(thrown);
        report(client, kind(cause), group, topic, String.valueOf(cause.getMessage()));
    }

    public static void report(Client client, Refusal.Kind kind, String group, String topic, String reason) {
        String advice = kind == Refusal.Kind.ACK
                ? "This is expected after a failover or an offset reset. Otherwise give the listener more time with raftmq group alter --consume-timeout."
                : kind.advice();
        client.node().refusals().report(new Refusal(kind, "grpc", group, topic, client.id(), reason, advice));
    }

    private static Refusal.Kind kind(Throwable cause) {
        if (cause instanceof StatusException refused) {
            return switch (refused.code()) {
                case FORBIDDEN, UNAUTHORIZED -> Refusal.Kind.PERMISSION;
                case ILLEGAL_FILTER_EXPRESSION -> Refusal.Kind.FILTER;
                case TOPIC_NOT_FOUND -> Refusal.Kind.SUBSCRIPTION;
                case INVALID_RECEIPT_HANDLE -> Refusal.Kind.ACK;
                case TOO_MANY_REQUESTS -> Refusal.Kind.UNAVAILABLE;
                default -> Refusal.Kind.INVALID;
            };
        }
        return Refusal.Kind.of(Objects.requireNonNullElse(Futures.code(cause), ErrorCode.INTERNAL));
    }
}
