package io.raftmq.broker.gateway.remoting.consume;

import io.raftmq.broker.api.Request;
import io.raftmq.broker.api.Response;
import io.raftmq.broker.gateway.remoting.codec.Command;
import io.raftmq.broker.gateway.remoting.session.Exchange;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.MessageRecord;
import io.raftmq.client.wire.proto.FetchRequest;
import io.raftmq.client.wire.proto.FetchResponse;
import io.raftmq.client.wire.proto.SkipMessageRequest;
import io.raftmq.meta.model.Topic;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/**
 * Serves a pull of a group's retry topic to a user who may read only some of the group's topics. The node fetches on its behalf and withholds
 * the other topics' retries. Any other pull is fetched with the user's own permissions.
 */
final class RetryAccess {
    private final Pull pull;
    private final Exchange exchange;
    private final Topic topic;
    private final Optional<Predicate<MessageRecord>> withheldAtStart;

    RetryAccess(Pull pull, Topic topic) {
        this.pull = pull;
        this.topic = topic;
        exchange = pull.exchange();
        withheldAtStart = exchange.withheldRetries(pull.group(), topic.name());
    }

    /** A fetch with a filter is never the node's, since where it stops would reveal the properties of withheld messages. */
    CompletableFuture<Response<FetchResponse>> fetch(FetchRequest fetch) {
        Request<FetchResponse> request = Request.of(ApiKey.FETCH, fetch)
                .withTimeout(PullPositions.TIMEOUT)
                .retryingFor(PullPositions.TIMEOUT);
        return withheldAtStart.isPresent() && fetch.getFilter().isEmpty()
                ? exchange.callAsNode(request)
                : exchange.call(request);
    }

    /** Checks again, since the group may have gained a topic during a long poll. */
    Predicate<MessageRecord> withheld() {
        return exchange.withheldRetries(pull.group(), topic.name())
                .or(() -> withheldAtStart)
                .orElse(copy -> false);
    }

    /**
     * Responds to a pull that stands at a withheld retry which no other member takes. Once a push consumer has finished the earlier ones,
     * and no permitted member can still be restarting, that retry becomes a dead letter, so that it is kept and blocks no later one. Other readers are refused.
     */
    CompletableFuture<Command> passWithheld(PullPositions positions, RetryWaits waits) {
        if (pull.member() == null || !pull.isPush()) {
            exchange.requireRead(topic.name());
        }
        CompletableFuture<Command> committed = positions.awaitTurn(pull, topic);
        if (pull.hasUnfinished()
                || waits.awaitsMembers(pull.group())
                || exchange.withheldRetries(pull.group(), topic.name()).isEmpty()) {
            return committed;
        }
        SkipMessageRequest skip = SkipMessageRequest.newBuilder()
                .setGroup(pull.group())
                .setTopicUid(topic.uid())
                .setPartition(pull.partition())
                .setOffset(pull.offset())
                .build();
        return committed.thenCompose(response -> response.number("nextBeginOffset", 0) > pull.offset()
                ? committed
                : exchange.call(Request.of(ApiKey.SKIP_MESSAGE, skip).withTimeout(PullPositions.TIMEOUT))
                        .thenApply(skipped -> response));
    }
}
