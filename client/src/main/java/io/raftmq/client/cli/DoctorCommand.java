package io.raftmq.client.cli;

import io.raftmq.client.Admin;
import io.raftmq.client.Diagnosis;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.cli.support.Shown;
import io.raftmq.client.ops.json.ClusterJson;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code raftmq doctor}. */
@Command(
        name = "doctor",
        description = {
            "Checks the cluster and its hosts, and says what to do about each problem.",
            "Needs no quorum. Exit status: 0 no problems, 4 warnings, 5 critical findings; 1 to 3 as for other commands."
        },
        footer = {"", "Example: raftmq doctor --bundle support.zip"})
final class DoctorCommand implements Callable<Integer> {
    private static final int WARNINGS = 4;
    private static final int CRITICAL = 5;

    private final RootCommand root;

    @Option(
            names = "--bundle",
            paramLabel = "FILE",
            description = "Also write a new ZIP archive for support, without secrets or message bodies")
    private @Nullable Path bundle;

    DoctorCommand(RootCommand root) {
        this.root = root;
    }

    @Override
    public Integer call() throws IOException {
        Diagnosis diagnosis;
        try (RaftMqClient client = root.connect()) {
            diagnosis = bundle == null ? client.admin().diagnose() : writeBundle(client.admin(), bundle);
        }
        root.print(Shown.of(
                diagnosis + (bundle == null ? "" : "\nWrote " + bundle), ClusterJson.DIAGNOSIS.json(diagnosis)));
        return diagnosis.has(Diagnosis.Severity.CRITICAL)
                ? CRITICAL
                : diagnosis.has(Diagnosis.Severity.WARNING) ? WARNINGS : ExitCodes.OK;
    }

    private static Diagnosis writeBundle(Admin admin, Path file) throws IOException {
        try {
            if (file.getFileSystem().supportedFileAttributeViews().contains("posix")) {
                Files.createFile(
                        file, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
            } else {
                Files.createFile(file);
            }
        } catch (FileAlreadyExistsException e) {
            throw new IOException(file + " already exists: delete it, or choose another name", e);
        }
        try (OutputStream out = new BufferedOutputStream(Files.newOutputStream(file))) {
            return admin.writeSupportBundle(out);
        } catch (IOException | RuntimeException e) {
            Files.deleteIfExists(file);
            throw e;
        }
    }
}
