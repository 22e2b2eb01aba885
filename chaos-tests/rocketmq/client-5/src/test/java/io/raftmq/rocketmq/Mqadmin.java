package io.raftmq.rocketmq;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.commons.cli.Options;
import org.apache.rocketmq.remoting.RPCHook;
import org.apache.rocketmq.srvutil.ServerUtil;
import org.apache.rocketmq.tools.admin.DefaultMQAdminExt;
import org.apache.rocketmq.tools.command.SubCommand;

/** Runs mqadmin's sub-commands in this JVM, against the shared cluster. */
public final class Mqadmin {
    private static final ThreadLocal<ByteArrayOutputStream> CAPTURED = new ThreadLocal<>();
    private static final Pattern BODY_FILE = Pattern.compile("Message Body Path: +(\\S+)");

    static {
        PrintStream console = System.out;
        OutputStream byThread = new OutputStream() {
            @Override
            public void write(int b) {
                write(new byte[] {(byte) b}, 0, 1);
            }

            // Surefire sends each write to Maven. Byte by byte, that stalls the clients' event loops, which log here.
            @Override
            public void write(byte[] bytes, int offset, int length) {
                if (CAPTURED.get() == null) {
                    console.write(bytes, offset, length);
                } else {
                    CAPTURED.get().write(bytes, offset, length);
                }
            }
        };
        System.setOut(new PrintStream(byThread, true, UTF_8));
    }

    private Mqadmin() {}

    /** A started admin client, as the dashboard uses. */
    public static DefaultMQAdminExt admin(Clients clients) throws Exception {
        DefaultMQAdminExt admin = clients.add(new DefaultMQAdminExt(Clients.TIMEOUT_MS), DefaultMQAdminExt::shutdown);
        admin.start();
        return admin;
    }

    /**
     * The output, with runs of spaces reduced to one. Commands run one at a time, because they name their clients by the clock.
     *
     * @param arguments separated by spaces
     */
    public static String run(SubCommand command, String arguments) throws Exception {
        return run(Broker.shared(), null, command, arguments);
    }

    @SuppressWarnings("deprecation") // the only parser that both versions have
    public static synchronized String run(Broker broker, RPCHook signer, SubCommand command, String arguments)
            throws Exception {
        System.setProperty("rocketmq.namesrv.addr", broker.nameServers());
        Options options = command.buildCommandlineOptions(ServerUtil.buildCommandlineOptions(new Options()));
        String[] line = (arguments + " -n " + broker.nameServers()).trim().split(" ");
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        CAPTURED.set(output);
        try {
            command.execute(new org.apache.commons.cli.PosixParser().parse(options, line), options, signer);
        } finally {
            CAPTURED.remove();
        }
        String text = output.toString(UTF_8);
        for (Matcher file = BODY_FILE.matcher(text); file.find(); ) {
            Files.deleteIfExists(Path.of(file.group(1)));
        }
        return text.replaceAll(" +", " ");
    }

    /** Repeats a command that only reads until its output contains {@code expected}. */
    static String runUntil(String expected, java.util.function.Supplier<SubCommand> command, String arguments)
            throws Exception {
        AtomicReference<String> last = new AtomicReference<>();
        try {
            Clients.await(expected, () -> {
                try {
                    last.set(run(command.get(), arguments));
                } catch (org.apache.rocketmq.tools.command.SubCommandException e) {
                    last.set(String.valueOf(e.getCause()));
                }
                if (last.get().contains(expected)) {
                    return true;
                }
                Thread.sleep(300);
                return false;
            });
        } catch (AssertionError e) {
            throw new AssertionError(e.getMessage() + "; the last output was:\n" + last.get(), e);
        }
        return last.get();
    }
}
