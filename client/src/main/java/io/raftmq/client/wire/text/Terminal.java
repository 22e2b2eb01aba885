package io.raftmq.client.wire.text;

import java.io.Console;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Which of the standard streams are connected to a terminal. */
public record Terminal(boolean in, boolean out, boolean err) {
    public static final Terminal NONE = new Terminal(false, false, false);

    public static Terminal ofThisProcess() {
        try {
            return new Terminal(isTerminal(0), isTerminal(1), isTerminal(2));
        } catch (IOException notLinux) {
            boolean console = hasConsole();
            return new Terminal(console, console, console);
        }
    }

    private static boolean isTerminal(int descriptor) throws IOException {
        String device =
                Files.readSymbolicLink(Path.of("/proc/self/fd/" + descriptor)).toString();
        return device.startsWith("/dev/pts/") || device.startsWith("/dev/tty") || device.equals("/dev/console");
    }

    /** From Java 22 on, a console may exist although the streams are redirected. */
    private static boolean hasConsole() {
        Console console = System.console();
        try {
            return console != null
                    && (Boolean) Console.class.getMethod("isTerminal").invoke(console);
        } catch (ReflectiveOperationException beforeJava22) {
            return true;
        }
    }
}
