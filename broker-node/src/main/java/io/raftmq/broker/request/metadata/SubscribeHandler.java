package io.raftmq.broker.request.metadata;

import io.raftmq.broker.api.Call;
import io.raftmq.broker.filter.BadFilterException;
import io.raftmq.broker.filter.Filter;
import io.raftmq.broker.filter.FilterCompiler;
import io.raftmq.broker.request.common.ApiHandler;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.SystemTopic;
import io.raftmq.client.wire.proto.SubscribeRequest;
import io.raftmq.client.wire.proto.Subscription;

/** SUBSCRIBE: refuses filters that cannot be understood before the metadata group hears of them. */
final class SubscribeHandler implements ApiHandler {
    private final ApiHandler metadataGroup;

    SubscribeHandler(ApiHandler metadataGroup) {
        this.metadataGroup = metadataGroup;
    }

    @Override
    public void handle(Call call) {
        for (Subscription subscription : call.header(SubscribeRequest.parser()).getSubscriptionsList()) {
            try {
                if (FilterCompiler.compile(subscription.getFilter()) != Filter.ALL
                        && SystemTopic.DLQ.matches(subscription.getTopic())) {
                    call.fail(
                            ErrorCode.BAD_FILTER,
                            subscription.getTopic()
                                    + " is a dead letter queue, which cannot be filtered: subscribe to it without a filter");
                    return;
                }
            } catch (BadFilterException e) {
                call.fail(
                        ErrorCode.BAD_FILTER, "the filter of topic " + subscription.getTopic() + ": " + e.getMessage());
                return;
            }
        }
        metadataGroup.handle(call);
    }
}
