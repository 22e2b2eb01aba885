package capacity;

import io.raftmq.client.LiteGroupSettings;
import io.raftmq.client.LiteTopicDescription;
import io.raftmq.client.Message;
import io.raftmq.client.wire.proto.SyncLiteRequest.Action;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** Idle lite topics. Every tenth was subscribed to, read and left, so it also has a cursor. */
final class Lite implements Load {
    private static final String GROUP = "sessions";
    private static final int READ_EVERY = 10;
    private static final int STEP = 20_000;
    private static final int SENDERS = 32;
    private static final int SENDS_EACH = 20;
    private static final int BULK = 2_000;
    private static final int TOKENS = 512;
    private static final long STREAM_NANOS = 2_000_000_000;
    private static final byte[] BODY = new byte[128];

    private final AtomicLong sent = new AtomicLong();
    private long size;

    @Override
    public long fullSize() {
        return 1_000_000;
    }

    @Override
    public void fill(Session session, long from, long to) {
        try (LiteMember member = new LiteMember(session, GROUP)) {
            for (long next = from; next < to; next += STEP) {
                long end = Math.min(to, next + STEP);
                session.send(next, end, number -> session.message().messageGroup(name(number)));
                List<String> read = LongStream.range(next, end).filter(number -> number % READ_EVERY == 0).mapToObj(Lite::name).toList();
                member.sync(Action.ADD, read);
                member.consume(read.size(), 1);
                member.sync(Action.REMOVE_ALL, List.of());
            }
        }
        size = to;
    }

    @Override
    public void prepare(Session session) {
        session.admin.setLiteTopics(session.name, true);
        session.admin.alterLiteSettings(GROUP, LiteGroupSettings.boundTo(session.name));
    }

    @Override
    public Message.Builder healthy(Message.Builder message, long number) {
        return message.messageGroup("healthy");
    }

    @Override
    public void measure(Healthy healthy, Session loaded, Session control, int turns) {
        ExecutorService senders = Executors.newFixedThreadPool(SENDERS);
        try {
            Healthy.compare(loaded, control, turns, session -> sendSingly(session, senders)).print(SENDERS + " senders");
        } finally {
            senders.shutdownNow();
        }
        Healthy.compare(loaded, control, turns, this::sendBulk).print("bulk sends");
        try (LiteMember member = new LiteMember(loaded, GROUP)) {
            member.sync(Action.ADD, List.of("tokens"));
            CapacityBench.print(
                    "  one token stream %,.0f messages a second one at a time, %,.0f with 32 per receive",
                    streamRate(loaded, member, 1), streamRate(loaded, member, 32));
            member.sync(Action.REMOVE_ALL, List.of());
        }
    }

    @Override
    public String verify(Session session, long count) {
        long[] sample = Load.sample(count);
        for (long number : sample) {
            LiteTopicDescription found = session.admin.describeLiteTopic(GROUP, name(number));
            Load.expect("whether " + found + " has messages", true, found.messages() > 0);
            Load.expect("finished messages of " + found, number % READ_EVERY == 0 ? 1L : 0L, found.messages() - found.lag());
        }
        return sample.length + " sampled lite topics have their messages and positions";
    }

    private long sendSingly(Session session, ExecutorService senders) {
        Runnable sends = () -> LongStream.range(0, SENDS_EACH).forEach(i -> session.producer.send(toAny(session).build()));
        Stream.generate(() -> CompletableFuture.runAsync(sends, senders)).limit(SENDERS).toList().forEach(CompletableFuture::join);
        return (long) SENDERS * SENDS_EACH;
    }

    private long sendBulk(Session session) {
        session.send(0, BULK, number -> toAny(session));
        return BULK;
    }

    /** In the control topic the same names are plain message groups. */
    private Message.Builder toAny(Session session) {
        return session.message().body(BODY).messageGroup(name(Math.floorMod(Load.scatter(sent.incrementAndGet()), size)));
    }

    private static double streamRate(Session session, LiteMember member, int perReceive) {
        long tokens = 0;
        long nanos = 0;
        while (nanos < STREAM_NANOS) {
            session.send(0, TOKENS, number -> session.message().messageGroup("tokens"));
            long start = System.nanoTime();
            member.consume(TOKENS, perReceive);
            nanos += System.nanoTime() - start;
            tokens += TOKENS;
        }
        return tokens * 1e9 / nanos;
    }

    private static String name(long number) {
        return "session-" + number;
    }
}
