package capacity;

import io.raftmq.client.Message;
import io.raftmq.client.MessageView;
import java.time.Duration;
import java.util.List;

/** Messages behind a FIFO message that waits for its retry. They alternate with healthy ones, so no two have adjacent offsets. */
final class Parked implements Load {
    private static final String FAILING = "failing";
    private static final int STEP = 20_000;
    private static final int RELEASED = 50;

    private long sent;
    private long acknowledged;
    private long frontOffset;

    @Override
    public long fullSize() {
        return 1_000_000;
    }

    @Override
    public void fill(Session session, long from, long to) {
        if (sent == 0) {
            session.producer.send(failing(session).build());
            failFront(session);
        }
        for (long next = from; next < to; next += STEP) {
            long count = Math.min(STEP, to - next);
            session.send(0, 2 * count, number -> number % 2 == 0 ? failing(session) : healthy(session.message(), number / 2));
            session.consume(count);
        }
    }

    @Override
    public Message.Builder healthy(Message.Builder message, long number) {
        return message.messageGroup("healthy-" + number % STEP);
    }

    @Override
    public String verify(Session session, long size) {
        Load.expect("the group's lag", size + 1, session.progress(session.name).lag());
        Load.expect("messages that overtook the failed one", List.of(), session.consumer.receive(10, Session.LEASE, Duration.ofMillis(200)));
        Load.expect("the redelivery", true, session.admin.redeliver(session.name, session.partition(), frontOffset));
        for (int i = 0; i < RELEASED; i++) {
            session.consumer.ack(receiveFront(session));
            acknowledged++;
        }
        failFront(session);
        fill(session, 0, RELEASED); // replaces them
        return "all wait, the first " + RELEASED + " arrive in order after the retry";
    }

    private Message.Builder failing(Session session) {
        return session.message().messageGroup(FAILING).body(Long.toString(sent++));
    }

    private void failFront(Session session) {
        MessageView front = receiveFront(session);
        frontOffset = front.offset();
        session.consumer.retry(front, Duration.ofHours(12));
    }

    private MessageView receiveFront(Session session) {
        MessageView front = session.receive(session.consumer, 1).get(0);
        Load.expect("the next message", FAILING + " " + acknowledged, front.messageGroup() + " " + front.bodyAsString());
        return front;
    }
}
