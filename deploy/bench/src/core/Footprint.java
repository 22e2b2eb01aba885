package peers;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;

/** The memory of all server processes, with the heap limits that explain much of it. */
final class Footprint {
    private Footprint() {}

    /** Adds the figures to the result; call it after {@link Bench#end}. */
    static void record() throws IOException {
        long[] resident = Proc.rss(Bench.pids.values());
        StringJoiner heaps = new StringJoiner(", ");
        StringJoiner anonymous = new StringJoiner(", ");
        for (Map.Entry<String, Long> server : Bench.pids.entrySet()) {
            heaps.add(server.getKey() + " " + heapLimit(server.getValue()));
            anonymous.add(server.getKey() + " " + Proc.rss(List.of(server.getValue()))[1]);
        }
        // These suites compare the total, which includes controllers, name server and proxy.
        Bench.res.remove("rssPerNodeMiB");
        Bench.res.put("servers", Bench.pids.size());
        Bench.res.put("totalRssMiB", resident[0]);
        Bench.res.put("anonymousRssMiB", resident[1]);
        Bench.res.put("anonymousRssMiBByServer", anonymous);
        Bench.res.put("heaps", heaps);
    }

    /** The last -Xmx on the command line or in its argument files. Fails for a server that has died. */
    private static String heapLimit(long pid) throws IOException {
        String limit = "default";
        for (String argument :
                Files.readString(Path.of("/proc/" + pid + "/cmdline")).split("\0")) {
            List<String> flags =
                    argument.startsWith("@") ? Files.readAllLines(Path.of(argument.substring(1))) : List.of(argument);
            for (String flag : flags) {
                if (flag.startsWith("-Xmx")) {
                    limit = flag.substring("-Xmx".length());
                }
            }
        }
        return limit;
    }
}
