package io.raftmq.broker.tool.dump;

import io.raftmq.client.wire.text.Times;
import io.raftmq.client.wire.text.ValueException;
import io.raftmq.store.commitlog.api.UnsupportedFormatException;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** {@code raftmq dump}. */
@Command(
        name = "dump",
        description =
                "Prints the messages and group progress in a stopped node's data directory as JSON lines. Changes nothing there.",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        footer = {
            "",
            "Exit status: 0 complete, 1 there are gaps (see standard error) or the dump failed, 2 wrong usage, 3 the directory cannot be used.",
            "",
            "Example: raftmq dump --dir /var/lib/raftmq --topic orders --since -2h"
        })
public final class DumpCommand implements Callable<Integer> {
    private static final int INCOMPLETE = 1;
    private static final int UNUSABLE_DIRECTORY = 3;
    private static final int BROKEN_PIPE = 141;

    private final OutputStream out;
    private final OutputStream err;
    private final @Nullable Path outFile;

    @Option(
            names = "--dir",
            required = true,
            paramLabel = "DIR",
            description = "The node's data directory, or a copy of it")
    private Path directory = Path.of("");

    @Option(
            names = "--type",
            split = ",",
            paramLabel = "TYPE",
            description = "Only these lines: ${COMPLETION-CANDIDATES}")
    private Set<LineType> types = new HashSet<>();

    @Option(names = "--topic", paramLabel = "TOPIC", description = "Only this topic; may be repeated")
    private Set<String> topics = new HashSet<>();

    @Option(
            names = "--topic-uid",
            paramLabel = "UID",
            description = "Only the topic with this uid, for when the names are lost; may be repeated")
    private Set<Long> topicUids = new HashSet<>();

    @Option(names = "--partition", split = ",", paramLabel = "N", description = "Only these partitions")
    private Set<Integer> partitions = new HashSet<>();

    @Option(names = "--from-offset", paramLabel = "OFFSET", description = "The first offset to print")
    private long fromOffset;

    @Option(names = "--to-offset", paramLabel = "OFFSET", description = "The last offset to print")
    private long toOffset = Long.MAX_VALUE;

    @Option(
            names = "--since",
            paramLabel = "TIME",
            converter = TimeConverter.class,
            description = "Only messages stored at or after this time")
    private long sinceMs;

    @Option(
            names = "--until",
            paramLabel = "TIME",
            converter = TimeConverter.class,
            description = "Only messages stored before this time")
    private long untilMs = Long.MAX_VALUE;

    @Option(
            names = "--temp-dir",
            paramLabel = "DIR",
            description = "Where to keep temporary files. Default: the JVM's temporary directory")
    private Path temporary = Path.of(System.getProperty("java.io.tmpdir"));

    @Option(
            names = "--max-disk-percent",
            paramLabel = "N",
            description =
                    "Stop before an output file fills the data directory's disk beyond this; use the node's disk.trim.percent. Default: ${DEFAULT-VALUE}")
    private int maxDiskPercent = 85;

    @Option(names = "--json", description = "Print JSON on standard error too")
    private boolean json;

    /** Not {@code System.out}, which hides that the reader of a pipe has gone. */
    public DumpCommand() {
        this(
                new FileOutputStream(FileDescriptor.out),
                new FileOutputStream(FileDescriptor.err),
                Path.of("/dev/stdout"));
    }

    public DumpCommand(OutputStream out, OutputStream err) {
        this(out, err, null);
    }

    /** @param outFile what {@code out} writes to, if that is known */
    public DumpCommand(OutputStream out, OutputStream err, @Nullable Path outFile) {
        this.outFile = outFile;
        this.out = out;
        this.err = err;
    }

    @Override
    public Integer call() {
        Output output = new Output(out, err, json);
        try {
            if (!Files.isDirectory(directory.resolve("store"))) {
                output.failure(directory
                        + " is not a node's data directory, or is not readable: it has no directory named store");
                return UNUSABLE_DIRECTORY;
            }
            String wrong = wrongUsage();
            if (wrong != null) {
                output.failure(wrong);
                return CommandLine.ExitCode.USAGE;
            }
            return dumpLocked(output);
        } catch (UnsupportedFormatException e) {
            output.failure(String.valueOf(e.getMessage()));
            return UNUSABLE_DIRECTORY;
        } catch (UncheckedIOException e) {
            return failed(output, e.getCause());
        } catch (IOException e) {
            return failed(output, e);
        }
    }

    private @Nullable String wrongUsage() throws IOException {
        if (fromOffset < 0 || toOffset < fromOffset) {
            return "--from-offset must not be negative, or above --to-offset";
        } else if (maxDiskPercent < 0 || maxDiskPercent > 100) {
            return "--max-disk-percent must be from 0 to 100";
        } else if (untilMs < sinceMs) {
            return "--since must not be after --until";
        } else if (partitions.stream().anyMatch(partition -> partition < 0)) {
            return "--partition must not be negative";
        } else if (!Files.isDirectory(temporary) || temporary.toRealPath().startsWith(directory.toRealPath())) {
            return "--temp-dir must be an existing directory outside the data directory, not " + temporary;
        }
        return null;
    }

    /** A shared lock needs no write access, and keeps a node from starting meanwhile. A copy may lack the lock file. */
    private int dumpLocked(Output output) throws IOException {
        Path lockFile = directory.resolve("lock");
        try (FileChannel lock = Files.exists(lockFile) ? FileChannel.open(lockFile, StandardOpenOption.READ) : null) {
            if (lock != null && !tryLock(lock)) {
                output.failure("the data directory " + directory
                        + " is in use by a running node: stop the node, or read from it with raftmq consume");
                return UNUSABLE_DIRECTORY;
            }
            Selection selection =
                    new Selection(types, topics, topicUids, partitions, fromOffset, toOffset, sinceMs, untilMs);
            output.limitTo(DumpRoom.ofOutput(outFile, directory, maxDiskPercent));
            if (topics.isEmpty() && topicUids.isEmpty() && partitions.isEmpty()) {
                DumpRoom.requireForStates(directory.resolve("store/state"), temporary);
            }
            try (TemporaryDirectory scratch = new TemporaryDirectory(temporary)) {
                new Dump(selection, output).run(directory.resolve("store"), scratch.path());
            }
            return output.gaps() == 0 ? CommandLine.ExitCode.OK : INCOMPLETE;
        }
    }

    /** Takes a shared lock on a data directory's lock file; false if a node runs there. */
    public static boolean tryLock(FileChannel file) throws IOException {
        try {
            return file.tryLock(0, Long.MAX_VALUE, true) != null;
        } catch (OverlappingFileLockException heldByThisProcess) {
            return false;
        }
    }

    private static int failed(Output output, @Nullable IOException failure) {
        if (failure != null && "Broken pipe".equals(failure.getMessage())) {
            return BROKEN_PIPE;
        }
        output.failure("the dump failed: " + failure);
        return INCOMPLETE;
    }

    static final class TimeConverter implements ITypeConverter<Long> {
        @Override
        public Long convert(String text) {
            try {
                return Times.parse(text).toEpochMilli();
            } catch (ValueException e) {
                throw new TypeConversionException(e.getMessage());
            }
        }
    }
}
