package io.raftmq.client.net;

import io.netty.channel.ConnectTimeoutException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.util.Locale;

/** Says in a few words why a connection attempt failed. */
public final class ConnectFailures {
    public static final String NO_RESPONSE = "no response";

    private ConnectFailures() {}

    public static String reason(Throwable failure) {
        if (failure instanceof UnknownHostException) {
            return "unknown host";
        } else if (failure instanceof SocketTimeoutException || failure instanceof ConnectTimeoutException) {
            return NO_RESPONSE;
        } else if (failure.getMessage() == null) {
            return failure.getClass().getSimpleName();
        }
        // Netty adds the system call in front, and the address behind.
        return failure.getMessage()
                .replaceFirst("^\\w+\\(\\.\\.\\) failed[^:]*: ", "")
                .replaceFirst(": \\S*/\\S+$", "")
                .toLowerCase(Locale.ROOT);
    }
}
