package io.raftmq.client.consumer;

import io.raftmq.client.BatchMessageListener;
import io.raftmq.client.BatchResult;
import io.raftmq.client.MessageView;
import io.raftmq.client.claim.ClaimWatch;
import java.time.Duration;
import java.util.List;
import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One call of a push consumer's listener. */
final class ListenerCall {
    private static final Logger LOG = LoggerFactory.getLogger(ListenerCall.class);

    /** How long a consumer pauses after a claim has failed. */
    static final Duration UNCLAIMED_PAUSE = Duration.ofSeconds(1);

    private ListenerCall() {}

    /** @param settle gets each message's failure, null for a success, and its index, even if the listener throws an error */
    static void run(
            String group,
            BatchMessageListener listener,
            List<MessageView> messages,
            ClaimWatch claims,
            ObjIntConsumer<@Nullable Failure> settle) {
        BatchResult result = BatchResult.retryAll();
        @Nullable Failure thrown = null;
        try {
            BatchResult said = claims.call(listener, messages);
            result = said == null ? result : said;
        } catch (RuntimeException e) {
            thrown = Failure.thrown(e);
            LOG.warn("group {}: the listener threw an exception for {}", group, describe(messages), e);
        } catch (Error e) {
            thrown = Failure.thrown(e);
            LOG.error("group {}: the listener threw an exception for {}", group, describe(messages), e);
            throw e;
        } finally {
            for (int i = 0; i < messages.size(); i++) {
                settle.accept(thrown != null ? thrown : Failure.of(result, messages.get(i)), i);
            }
        }
    }

    private static String describe(List<MessageView> messages) {
        MessageView first = messages.get(0);
        return first.id() + (messages.size() == 1 ? "" : " and " + (messages.size() - 1) + " more") + " in "
                + first.topicPartition();
    }
}
