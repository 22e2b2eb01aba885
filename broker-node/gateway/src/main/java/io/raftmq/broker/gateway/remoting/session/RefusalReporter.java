package io.raftmq.broker.gateway.remoting.session;

import io.raftmq.broker.api.CallFailedException;
import io.raftmq.broker.gateway.common.Futures;
import io.raftmq.broker.gateway.common.TopicNames;
import io.raftmq.broker.gateway.remoting.codec.Command;
import io.raftmq.broker.gateway.remoting.codec.RefusedException;
import io.raftmq.broker.gateway.remoting.codec.ResponseCode;
import io.raftmq.broker.metrics.HiddenRefusals;
import io.raftmq.broker.metrics.Refusal;
import io.raftmq.client.wire.ErrorCode;
import java.util.Map;
import java.util.Set;

/** Reports the failures of requests that RocketMQ's clients make in the background, and at best write to their own log. Thread-safe. */
public final class RefusalReporter {
    private static final String PROTOCOL = "rocketmq";
    private static final int PULL = 11;
    private static final int QUERY_CONSUMER_OFFSET = 14;
    private static final int UPDATE_CONSUMER_OFFSET = 15;
    private static final int HEART_BEAT = 34;
    private static final int SEND_BACK = 36;
    private static final int END_TRANSACTION = 37;
    private static final int GET_ROUTE = 105;
    private static final Map<Integer, String> HIDDEN = Map.ofEntries(
            Map.entry(PULL, "pull"),
            Map.entry(361, "pull"),
            Map.entry(QUERY_CONSUMER_OFFSET, "offset query"),
            Map.entry(UPDATE_CONSUMER_OFFSET, "commit"),
            Map.entry(HEART_BEAT, "heartbeat"),
            Map.entry(SEND_BACK, "retry of a failed message"),
            Map.entry(END_TRANSACTION, "end of a transaction"),
            Map.entry(38, "member list"),
            Map.entry(41, "lock"),
            Map.entry(42, "unlock"),
            Map.entry(400, "assignment"),
            Map.entry(200_050, "pop"),
            Map.entry(200_051, "ack"),
            Map.entry(200_053, "change of the invisible time"));
    private static final Set<Integer> SENDS = Set.of(10, 310, 320);

    private final HiddenRefusals refusals;

    public RefusalReporter(HiddenRefusals refusals) {
        this.refusals = refusals;
    }

    /** Reports a refusal with the advice for its kind. The topic is named as by the client. */
    public void report(Refusal.Kind kind, String group, String topic, String client, String reason) {
        refusals.report(new Refusal(kind, PROTOCOL, group, TopicNames.toNative(topic), client, reason, advice(kind)));
    }

    /** A handler has failed. */
    void failed(Exchange exchange, Throwable thrown) {
        Command request = exchange.request();
        boolean send = request.isOneWay() && SENDS.contains(request.code());
        String what = send ? "one-way send, whose message may be lost" : HIDDEN.get(request.code());
        Throwable cause = Futures.cause(thrown);
        boolean noOffsetYet = request.code() == QUERY_CONSUMER_OFFSET
                && cause instanceof RefusedException refused
                && refused.code() == ResponseCode.QUERY_NOT_FOUND;
        // A client that shuts down leaves its long polls behind. Its last one-way requests still matter.
        boolean abandoned = !request.isOneWay() && !exchange.connection().isOpen();
        if (what == null || noOffsetYet || abandoned) {
            return;
        }
        String group = exchange.group().isEmpty()
                ? request.text("consumerGroup", request.text("group", ""))
                : exchange.group();
        String topic = request.text("topic", request.text(send ? "b" : "originTopic", ""));
        String reason = what + ": "
                + (cause instanceof RefusedException || cause instanceof CallFailedException
                        ? cause.getMessage()
                        : "the node is stopping, or had an internal error");
        Refusal.Kind kind = send ? Refusal.Kind.SEND : kind(request.code(), cause);
        if (kind != Refusal.Kind.GROUP_MODE || !isChangingToPop(exchange, group)) {
            report(kind, group, topic, name(exchange.connection()), reason);
        }
    }

    /** A consumer pulls and commits until it has its new assignment. */
    private static boolean isChangingToPop(Exchange exchange, String group) {
        int code = exchange.request().code();
        return (code == PULL || code == UPDATE_CONSUMER_OFFSET)
                && exchange.image().settingsOf(group).popByTopic().containsValue(true);
    }

    /** A request has not reached its handler. Anybody may have sent it, so none of its text is kept. */
    void notAdmitted(ClientConnection connection, Command request, Throwable thrown) {
        boolean send = request.isOneWay() && SENDS.contains(request.code());
        if ((send || request.code() == GET_ROUTE || HIDDEN.containsKey(request.code()))
                && Futures.cause(thrown) instanceof RefusedException refused) {
            String reason = refused.code() == ResponseCode.NO_PERMISSION
                    ? "a request lacks a valid signature, or the TLS that this node requires"
                    : String.valueOf(refused.getMessage());
            report(send ? Refusal.Kind.SEND : kind(refused), "", "", name(connection), reason);
        }
    }

    private static String name(ClientConnection connection) {
        return connection.clientId().isEmpty() ? connection.address() : connection.clientId();
    }

    private static Refusal.Kind kind(int request, Throwable cause) {
        Refusal.Kind kind = Refusal.Kind.UNAVAILABLE;
        if (cause instanceof RefusedException refused) {
            kind = kind(refused);
        } else if (cause instanceof CallFailedException failed && failed.code() != ErrorCode.FENCED) {
            kind = Refusal.Kind.of(failed.code()); // FENCED is usual while a queue changes hands
        }
        if (kind != Refusal.Kind.INVALID) {
            return kind;
        }
        return switch (request) {
            case UPDATE_CONSUMER_OFFSET -> Refusal.Kind.COMMIT;
            case SEND_BACK -> Refusal.Kind.RETRY;
            case END_TRANSACTION -> Refusal.Kind.TRANSACTION;
            default -> kind;
        };
    }

    /** The kind that a refusal is reported as. */
    public static Refusal.Kind kind(RefusedException refused) {
        Refusal.Kind given = refused.kind();
        if (given != null) {
            return given;
        }
        return switch (refused.code()) {
            case ResponseCode.NO_PERMISSION -> Refusal.Kind.PERMISSION;
            case ResponseCode.SUBSCRIPTION_PARSE_FAILED -> Refusal.Kind.FILTER;
            case ResponseCode.TOPIC_NOT_EXIST -> Refusal.Kind.SUBSCRIPTION;
            case ResponseCode.SYSTEM_BUSY,
                    ResponseCode.SERVICE_NOT_AVAILABLE,
                    ResponseCode.FLOW_CONTROL,
                    ResponseCode.SUBSCRIPTION_NOT_EXIST,
                    ResponseCode.SUBSCRIPTION_NOT_LATEST -> Refusal.Kind.UNAVAILABLE;
            default -> Refusal.Kind.INVALID;
        };
    }

    private static String advice(Refusal.Kind kind) {
        return switch (kind) {
            case DUPLICATE_CLIENT ->
                "Give each process its own name with setInstanceName, or with -Drocketmq.client.name. For a broadcasting consumer, first copy its directory in .rocketmq_offsets to the new id.";
            case PERMISSION ->
                "Check the client's access key and secret key, and the user's grants with raftmq user list.";
            default -> kind.advice();
        };
    }
}
