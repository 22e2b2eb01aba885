package capacity;

import io.raftmq.client.MessageView;
import io.raftmq.client.SendReceipt;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Delayed messages, each due at its own time in one to seven days. */
final class Timers implements Load {
    private final Instant earliest = Instant.now().plus(Duration.ofDays(1));
    private final List<SendReceipt> pending = new ArrayList<>();

    @Override
    public long fullSize() {
        return 20_000_000;
    }

    @Override
    public void fill(Session session, long from, long to) {
        long spread = Duration.ofDays(6).toMillis();
        pending.addAll(session.send(from, to, number -> session.message().deliverAt(earliest.plusMillis(Math.floorMod(Load.scatter(number), spread)))));
    }

    @Override
    public String verify(Session session, long size) throws Exception {
        session.awaitGauge("raftmq_timers_pending", size);
        List<SendReceipt> sample = Arrays.stream(Load.sample(pending.size())).mapToObj(i -> pending.get((int) i)).toList();
        for (SendReceipt timer : sample) {
            Load.expect("the cancellation of " + timer.messageId(), true, session.admin.cancelTimer(timer.messageId()));
        }
        pending.removeAll(sample);
        fill(session, 0, sample.size()); // replaces them

        session.producer.send(session.message().body("soon").delay(Duration.ofMillis(500)).build());
        List<MessageView> fired = session.receive(session.consumer, 10);
        Load.expect("the timers that fired", List.of("soon"), fired.stream().map(MessageView::bodyAsString).toList());
        session.consumer.ack(fired);
        return "all are pending, " + sample.size() + " sampled ones can be cancelled, a new one fires";
    }
}
