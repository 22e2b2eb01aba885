package capacity;

import io.raftmq.client.BatchResult;
import io.raftmq.client.ConsumeResult;
import io.raftmq.client.PullConsumer;
import io.raftmq.client.PullConsumerOptions;
import io.raftmq.client.PushConsumer;
import io.raftmq.client.PushConsumerOptions;
import io.raftmq.client.TopicPartition;
import java.util.HashSet;
import java.util.Set;

/** Dead letters of the group that also consumes the healthy traffic. */
final class DeadLetters implements Load {
    @Override
    public long fullSize() {
        return 1_000_000;
    }

    @Override
    public void fill(Session session, long from, long to) throws Exception {
        session.send(from, to, number -> session.message().body(Long.toString(number)));
        PushConsumerOptions options = PushConsumerOptions.builder(session.name)
                .subscribe(session.name)
                .threads(2)
                .batchSize(1_000)
                .maxPendingMessages(8_000)
                .build();
        try (PushConsumer rejecting = session.client.pushBatchConsumer(options, messages -> BatchResult.all(ConsumeResult.DEAD_LETTER))) {
            rejecting.start();
            session.awaitGauge("raftmq_dead_letters", to);
        }
    }

    @Override
    public String verify(Session session, long size) throws Exception {
        session.awaitGauge("raftmq_dead_letters", size);
        try (PullConsumer reader = session.client.pullConsumer(PullConsumerOptions.builder().maxPollMessages(1).build())) {
            reader.assignTopic("%DLQ%" + session.name);
            TopicPartition queue = reader.assignment().iterator().next();
            long first = reader.beginningOffset(queue);
            Set<String> bodies = new HashSet<>();
            for (int i = 0; i < 10; i++) {
                reader.seek(queue, first + i * (size - 1) / 9);
                reader.poll(session.timeout).forEach(letter -> bodies.add(letter.bodyAsString()));
            }
            Load.expect("different dead letters read", 10, bodies.size());
        }
        return "all are counted, 10 sampled ones can be read";
    }
}
