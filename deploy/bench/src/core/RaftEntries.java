package peers;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;

/** Counts a topic's Raft entries from now on, if status= is the URL of a RaftMQ node's /status. */
final class RaftEntries {
    private static final int TIMEOUT_MS = 30_000;

    private final String url = Bench.opt.get("status");
    private final Pattern partition;
    private final long before;

    RaftEntries(String topic) throws IOException {
        partition = Pattern.compile("\"topic\":\"" + Pattern.quote(topic) + "\"[^}]*\"applied\":(\\d+)");
        before = url == null ? 0 : applied();
    }

    void record(long messages) throws IOException {
        if (url == null) {
            return;
        }
        long entries = applied() - before;
        if (entries <= 0) {
            throw new IllegalStateException(url + " shows no new entries");
        }
        Bench.res.put("msgPerEntry", (double) messages / entries);
    }

    private long applied() throws IOException {
        URLConnection connection = URI.create(url).toURL().openConnection();
        connection.setReadTimeout(TIMEOUT_MS);
        try (InputStream status = connection.getInputStream()) {
            return partition.matcher(new String(status.readAllBytes(), StandardCharsets.UTF_8))
                    .results()
                    .mapToLong(found -> Long.parseLong(found.group(1)))
                    .sum();
        }
    }
}
