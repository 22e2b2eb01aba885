package capacity;

import io.raftmq.client.Message;
import io.raftmq.client.SendReceipt;
import java.util.Arrays;
import java.util.List;

/** Dedupe keys within their window. Healthy messages have new keys. */
final class Keys implements Load {
    @Override
    public long fullSize() {
        return 20_000_000;
    }

    @Override
    public void fill(Session session, long from, long to) {
        session.send(from, to, number -> session.message().dedupeKey(key(number)));
        session.admin.skipBacklog(session.name, session.name);
    }

    @Override
    public Message.Builder healthy(Message.Builder message, long number) {
        return message.dedupeKey(key(-1 - number));
    }

    @Override
    public String verify(Session session, long size) {
        long end = session.progress(session.name).endOffset();
        List<Message> repeats = Arrays.stream(Load.sample(size)).mapToObj(number -> session.message().dedupeKey(key(number)).build()).toList();
        Load.expect("duplicates", (long) repeats.size(), session.producer.sendBatch(repeats).stream().filter(SendReceipt::duplicate).count());
        Load.expect("the end offset", end, session.progress(session.name).endOffset());
        return repeats.size() + " sampled keys are duplicates";
    }

    private static String key(long number) {
        return Long.toHexString(Load.scatter(number));
    }
}
