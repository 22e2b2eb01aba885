package io.raftmq.broker.monitor.log;

import java.util.logging.Level;
import java.util.logging.Logger;

/** The gRPC library's logger. It is shared by the whole JVM, so only a node that owns its process may change it. */
public final class GrpcLibraryLog {
    /** Held here, or its level would be forgotten. */
    private static final Logger LIBRARY = Logger.getLogger("io.grpc");

    private GrpcLibraryLog() {}

    /** Otherwise the library logs every client's protocol error with a stack trace. */
    public static void logOnlyErrors() {
        LIBRARY.setLevel(Level.SEVERE);
    }
}
