package io.raftmq.store;

/**
 * Receives fatal errors, such as a failed fsync or a corrupt RocksDB. In production it terminates the process; in tests
 * it records the error. The handler decides what happens, never the code that detected the error.
 */
@FunctionalInterface
public interface FaultHandler {
    /**
     * Terminates the process, or records the error.
     *
     * @param what the operation that failed, for the operator
     * @param cause the error
     */
    void fatal(String what, Throwable cause);
}
