package io.raftmq.client.objectstore;

import io.raftmq.client.wire.text.Sizes;
import io.raftmq.client.wire.text.Terminal;
import io.raftmq.client.wire.text.TextFiles;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Runs a shell command that prints keys as JSON. Its standard error may quote the command, so only a terminal gets it, for prompts. */
record CommandKeys(String command, Duration timeout) implements KeySource {
    private static final int MAX_BYTES = 64 << 10;

    @Override
    public AccessKeys read() throws IOException {
        Terminal terminal = Terminal.ofThisProcess();
        Process process = OperatingSystem.shell(command)
                .redirectError(
                        terminal.in() && terminal.err()
                                ? ProcessBuilder.Redirect.INHERIT
                                : ProcessBuilder.Redirect.DISCARD)
                .start();
        FutureTask<String> output = new FutureTask<>(() -> output(process)); // reading a pipe has no timeout
        Thread reader = new Thread(output, "credentials-command");
        reader.setDaemon(true);
        reader.start();
        try {
            return AccessKeys.fromJson(output.get(timeout.toMillis(), TimeUnit.MILLISECONDS));
        } catch (ExecutionException e) {
            throw new IOException(Objects.requireNonNull(e.getCause()).getMessage(), e);
        } catch (TimeoutException e) {
            throw new IOException("it did not end in " + timeout.toMillis() + " ms", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted");
        } finally {
            if (process.isAlive()) {
                process.descendants().forEach(ProcessHandle::destroyForcibly);
                process.destroyForcibly();
            }
        }
    }

    private static String output(Process process) throws IOException, InterruptedException {
        process.getOutputStream().close();
        byte[] bytes = process.getInputStream().readNBytes(MAX_BYTES + 1);
        if (bytes.length > MAX_BYTES) {
            throw new IOException("it printed more than " + Sizes.format(MAX_BYTES));
        } else if (process.waitFor() != 0) {
            throw new IOException("it ended with status " + process.exitValue());
        }
        return TextFiles.decode(bytes);
    }
}
