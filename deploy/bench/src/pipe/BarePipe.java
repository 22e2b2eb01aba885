package peers;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Semaphore;
import org.HdrHistogram.Histogram;

/**
 * The least that a broker with three replicas must do, and nothing else: batches go from a client to a leader, from it to two
 * followers, into a file each, synced, and are acknowledged by a majority. No protocol, no checks, no messages: what it
 * reaches is the ceiling that this machine sets for a broker in Java. Options: dir=, batch= (bytes), window= (batches on
 * their way), count= and warm= (messages of 1 KiB), rate= (batches a second, whatever becomes of them; else as fast as it goes),
 * bytes=keeps (else it overwrites them)
 */
public final class BarePipe {
    private static final int MESSAGE = 1024;

    public static void main(String[] args) throws Exception {
        Bench.options(args);
        Bench.res.put("mode", rate() > 0 ? "paced" : "load");
        Path dir = Files.createDirectories(Path.of(Bench.opt.get("dir")));
        int batch = Bench.i("batch", 65_536);
        List<Process> servers = new ArrayList<>();
        try {
            int first = server(servers, dir, batch), second = server(servers, dir, batch);
            int leader = server(servers, dir, batch, first, second);
            Bench.pids = new LinkedHashMap<>();
            servers.forEach(server -> Bench.pids.put("p" + server.pid(), server.pid()));
            try (SocketChannel channel = PipeServer.connect(leader)) {
                warm(channel, batch);
                Histogram acks = Bench.histo();
                int count = Bench.i("count", 1_000_000);
                Bench.begin();
                stream(channel, batch, count, acks);
                double seconds = Bench.end(count);
                if (rate() == 0) Bench.res.put("msgPerS", count / seconds);
                Bench.lat("send", acks);
            }
        } catch (IOException | InterruptedException e) {
            Bench.res.put("failed", e.toString());
        } finally {
            for (Process server : servers) server.destroyForcibly().waitFor();
            for (int k = 0; k < servers.size(); k++) Files.deleteIfExists(dir.resolve("log" + k));
        }
        Bench.report();
    }

    /** Until the compilers rest, as with the brokers; but only once if the bytes are kept, for each turn takes more of the disk. */
    private static void warm(SocketChannel channel, int batch) throws IOException, InterruptedException {
        List<Long> all = Bench.allJvms();
        long begin, most = System.nanoTime() + (Bench.s("bytes", "").equals("keeps") ? 0 : 40_000_000_000L);
        double before;
        do {
            begin = System.nanoTime();
            before = Proc.compilers(all);
            stream(channel, batch, Bench.i("warm", 200_000), null);
        } while (Proc.compilers(all) - before > 0.06 * (System.nanoTime() - begin) / 1e9 && System.nanoTime() < most);
    }

    private static int rate() { return Bench.i("rate", 0); }

    /** Starts the next server and returns its port. */
    private static int server(List<Process> servers, Path dir, int batch, int... followers) throws IOException {
        List<String> command = new ArrayList<>(List.of(ProcessHandle.current().info().command().orElse("java"), "-Xmx256m",
                "-cp", System.getProperty("java.class.path"), "peers.PipeServer", dir.resolve("log" + servers.size()).toString(),
                String.valueOf(batch), Bench.s("bytes", "overwrites")));
        for (int follower : followers) command.add(String.valueOf(follower));
        ProcessBuilder how = new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT);
        // Its buffer lies in huge pages, as that of RaftMQ's log does: a ceiling has whatever a broker has.
        how.environment().put("GLIBC_TUNABLES", "glibc.malloc.hugetlb=1");
        Process server = how.start();
        servers.add(server);
        return Integer.parseInt(new BufferedReader(new InputStreamReader(server.getInputStream())).readLine());
    }

    /** Sends so many messages in batches, and returns when all are acknowledged. */
    private static void stream(SocketChannel channel, int batch, int messages, Histogram acks) throws IOException, InterruptedException {
        int total = (int) ((long) messages * MESSAGE / batch);
        long[] sentAt = new long[total];
        Semaphore room = new Semaphore(Bench.i("window", 64));
        Thread reader = new Thread(() -> {
            ByteBuffer bytes = ByteBuffer.allocateDirect(PipeServer.ACK * 4096);
            try {
                for (int done = 0; done < total && channel.read(bytes) >= 0; ) {
                    int batches = bytes.position() / PipeServer.ACK, rest = bytes.position() % PipeServer.ACK;
                    bytes.clear().position(rest);
                    long now = System.nanoTime();
                    for (int k = 0; k < batches; k++, done++) if (acks != null) acks.recordValue(now - sentAt[done]);
                    room.release(batches);
                }
            } catch (IOException e) {
                e.printStackTrace();
            }
        });
        reader.start();
        ByteBuffer body = ByteBuffer.allocateDirect(batch);
        new Random(1).ints(batch / 4).forEach(body::putInt);
        long begin = System.nanoTime();
        for (int k = 0; k < total; k++) {
            if (rate() > 0) Paced.waitUntil(begin + k * 1_000_000_000L / rate());
            room.acquire();
            sentAt[k] = rate() > 0 ? begin + k * 1_000_000_000L / rate() : System.nanoTime();
            for (body.clear(); body.hasRemaining(); ) channel.write(body);
        }
        reader.join();
    }
}
