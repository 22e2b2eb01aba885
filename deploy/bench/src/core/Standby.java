package peers;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;

/** The link to RaftMQ's standby site. Options: link=near|far|cut (without it nothing is done); sites=URL (of sites/TwoSites.java). */
final class Standby {
    private static final int TIMEOUT_MS = 180_000;

    private Standby() {}

    /** Sets the link once the standby has the new topic. */
    static void beforeSends() throws IOException {
        if (Bench.opt.containsKey("link")) {
            call("near");
            call("await-copy");
            call(Bench.opt.get("link"));
        }
    }

    /** Records the lag, and lets the standby catch up, so that the next turn does not pay for this one. */
    static void afterSends() throws IOException {
        if (!Bench.opt.containsKey("link")) {
            return;
        }
        long from = System.nanoTime();
        String[] lag = call("lag").split(" ");
        if (!lag[0].equals("null")) {
            Bench.res.put("standbyLagMs", Long.parseLong(lag[0]));
        }
        if (!lag[1].equals("null")) {
            Bench.res.put("standbyLagMB", Long.parseLong(lag[1]) / 1e6);
        }
        if (Bench.opt.get("link").equals("cut")) {
            call("near");
            from = System.nanoTime();
        }
        call("await-copy");
        Bench.res.put("standbyCatchUpS", (System.nanoTime() - from) / 1e9);
    }

    private static String call(String command) throws IOException {
        URLConnection connection = URI.create(Bench.opt.get("sites") + command).toURL().openConnection();
        connection.setReadTimeout(TIMEOUT_MS);
        try (InputStream response = connection.getInputStream()) {
            return new String(response.readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
