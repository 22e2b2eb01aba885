package io.raftmq.chaos.release;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;

/** Data directories as a zip file. */
final class Archive {
    private Archive() {}

    /** Adds the files below {@code directory}, except locks, the reserve and RocksDB's text logs, under the directory's own name. */
    static void add(Path directory, ZipOutputStream zip) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.filter(Files::isRegularFile).sorted().toList()) {
                String name = file.getFileName().toString();
                if (!name.equalsIgnoreCase("LOCK") && !name.startsWith("LOG") && !name.equals("reserve")) {
                    zip.putNextEntry(new ZipEntry(directory.getFileName() + "/" + directory.relativize(file)));
                    Files.copy(file, zip);
                }
            }
        }
    }

    static void extract(Path archive, Path directory) throws IOException {
        try (ZipInputStream zip = new ZipInputStream(Files.newInputStream(archive))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                Path file = directory.resolve(entry.getName());
                Files.createDirectories(file.getParent());
                Files.copy(zip, file);
            }
        }
    }
}
