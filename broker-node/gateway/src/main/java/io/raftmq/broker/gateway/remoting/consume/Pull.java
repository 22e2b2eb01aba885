package io.raftmq.broker.gateway.remoting.consume;

import io.raftmq.broker.gateway.remoting.cluster.ClientDirectory;
import io.raftmq.broker.gateway.remoting.cluster.ClientDirectory.Member;
import io.raftmq.broker.gateway.remoting.codec.Command;
import io.raftmq.broker.gateway.remoting.session.ClientConnection;
import io.raftmq.broker.gateway.remoting.session.Exchange;
import io.raftmq.client.wire.proto.GroupMode;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * One pull request, and what kind of consumer made it.
 *
 * @param topic as the client names it
 * @param commitOffset 0 if none; clients clear the commit flag when they pull from another broker id than 0, so that is ignored
 * @param version of the client's subscription; 0 if it sends none
 * @param member as known when the pull arrived
 */
record Pull(
        Exchange exchange,
        String group,
        String topic,
        int partition,
        long offset,
        long commitOffset,
        int flags,
        long version,
        @Nullable Member member) {
    private static final int MAY_WAIT = 2;
    private static final int HAS_SUBSCRIPTION = 4;
    private static final int LITE_PULL = 16;
    private static final int MAX_WAIT_MS = 25_000;

    static Pull read(Exchange exchange, ClientDirectory clients) {
        Command request = exchange.request();
        String group = request.text("consumerGroup");
        return new Pull(
                exchange,
                group,
                request.text("topic"),
                request.integer("queueId"),
                request.number("queueOffset"),
                Math.max(0, request.number("commitOffset", 0)),
                request.integer("sysFlag"),
                request.number("subVersion", 0),
                clients.member(group, exchange.connection()));
    }

    ClientConnection connection() {
        return exchange.connection();
    }

    int waitMs() {
        long waitMs = (flags & MAY_WAIT) == 0 ? 0 : exchange.request().number("suspendTimeoutMillis");
        return (int) Math.max(0, Math.min(MAX_WAIT_MS, waitMs));
    }

    /** Whether a push consumer says that it has not finished all messages before this pull's offset. */
    boolean hasUnfinished() {
        return isPush() && exchange.request().fields().containsKey("commitOffset") && commitOffset() < offset;
    }

    boolean hasSubscription() {
        return (flags & HAS_SUBSCRIPTION) != 0;
    }

    boolean isPush() {
        return !hasSubscription() || (member != null && GroupAccess.isPush(member));
    }

    /** Push and lite pull consumers take their offsets from the broker; other pull consumers choose any. */
    boolean followsResponses() {
        return (flags & LITE_PULL) != 0 || isPush();
    }

    boolean isBroadcast() {
        return member != null
                ? member.consumer().getBroadcast()
                : exchange.image()
                        .group(group)
                        .filter(known -> known.mode() == GroupMode.BROADCAST)
                        .isPresent();
    }

    Command response(int code, Fetched fetched, int suggestedBroker) {
        return exchange.request()
                .response(code)
                .withFields(Map.of(
                        "suggestWhichBrokerId", Integer.toString(suggestedBroker),
                        "nextBeginOffset", Long.toString(fetched.nextOffset()),
                        "minOffset", Long.toString(fetched.minOffset()),
                        "maxOffset", Long.toString(fetched.maxOffset())))
                .withBody(fetched.body());
    }
}
