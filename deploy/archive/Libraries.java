import java.io.BufferedOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;

/**
 * Fills the release archive's lib/ and licenses/ from a class path: removes native code that no supported platform uses,
 * and lists each library with its license, as text and as a CycloneDX SBOM. The SBOM is written here because it must have the
 * jars and hashes of the archive, which differ from Maven's.
 *
 * <p>Usage: {@code java Libraries.java TABLE ARCHIVE_DIRECTORY VERSION CLASS_PATH LOCAL_REPOSITORY}
 */
public final class Libraries {
    private static final Pattern OWN_ARTIFACT =
            Pattern.compile("raft-store|client|meta|broker-(partition|core|gateway|tools|node)|chaos-tests(-examples)?");

    /** Parts of netty-all. */
    private static final Pattern UNUSED_JAR = Pattern.compile(
            "^netty-.*(quic|http3|riscv|marshalling|memcache|mqtt|protobuf|redis|smtp|stomp|xml|rxtx|sctp|udt)");

    private static final Pattern NATIVE = Pattern.compile("\\.(so|dylib|jnilib|dll|a)$");
    private static final Pattern SUPPORTED_CPU = Pattern.compile("x86[-_]64|amd64|linux64|aarch_?64|arm64");
    /** On Windows only the client commands run, and they need no native code but zstd's. */
    private static final Pattern UNSUPPORTED_SYSTEM = Pattern.compile("musl|bsd|sunos|^(?!.*zstd).*\\.dll$");
    private static final Pattern LEGAL = Pattern.compile("(?i)(license|notice|copying)[^/.]*(\\.txt|\\.md)?$");

    private record Component(Pattern jars, String license, String file, String sources) {
        /** Anything but the name of a text file means that the project has no file of its own. */
        boolean hasFile() {
            return file.endsWith(".txt");
        }

        static Component parse(String line) {
            String[] fields = line.split(" \\| ");
            return new Component(Pattern.compile("(" + fields[0] + ")-\\d.*"), fields[1], fields[2], fields[3]);
        }
    }

    private Libraries() {}

    public static void main(String[] args) throws IOException, NoSuchAlgorithmException {
        Path table = Path.of(args[0]);
        Path lib = Path.of(args[1], "lib");
        Path licenses = Path.of(args[1], "licenses");
        String ownSuffix = "-" + args[2] + ".jar";
        List<Component> components = Files.readAllLines(table).stream()
                .filter(line -> !line.isBlank() && !line.startsWith("#"))
                .map(Component::parse)
                .toList();
        List<String> problems = new ArrayList<>();
        List<String> sbom = new ArrayList<>();
        StringBuilder list = new StringBuilder("The libraries in lib/: license and sources of each project in a jar.\n"
                + "License texts and copyright notices are in this directory, and those from inside the jars in bundled/.\n");
        for (Path jar : jars(args[3])) {
            String name = jar.getFileName().toString();
            if (OWN_ARTIFACT.matcher(name.replace(ownSuffix, "")).matches()) {
                Path own = copy(jar, name.startsWith("chaos-tests") ? lib.resolve("suite") : lib);
                sbom.add(sbomEntry(own, Path.of("io.raftmq", name.replace(ownSuffix, ""), args[2]), "Apache-2.0"));
                continue;
            }
            List<Component> inside = components.stream()
                    .filter(component -> component.jars().matcher(name).matches())
                    .toList();
            if (inside.isEmpty()) {
                problems.add(name + " has no license on record; add a line to " + table);
            }
            String license = inside.stream().map(Component::license).distinct().collect(Collectors.joining(" AND "));
            sbom.add(sbomEntry(copy(jar, lib), Path.of(args[4]).relativize(jar.getParent()), license));
            Path bundled = licenses.resolve("bundled").resolve(name.replaceFirst("\\.jar$", ""));
            extractLegalFiles(jar, bundled);
            list.append('\n').append(name).append('\n');
            for (Component component : inside) {
                list.append("    " + component.license() + "; " + component.sources())
                        .append(component.hasFile() ? "; see " + component.file() + "\n" : "\n");
                String text = component.hasFile() ? component.file() : component.license() + ".txt";
                if (!Files.exists(licenses.resolve(text)) && (component.hasFile() || !Files.exists(bundled))) {
                    problems.add(name + " needs its license text in " + table.resolveSibling("licenses")
                            + ", which has no " + text);
                }
            }
        }
        Files.writeString(licenses.resolve("THIRD-PARTY.txt"), list);
        Files.writeString(Path.of(args[1], "sbom.cdx.json"), """
                {"bomFormat": "CycloneDX", "specVersion": "1.6", "version": 1,
                 "metadata": {"component": {"type": "application", "group": "io.raftmq", "name": "raftmq", "version": "%s"}},
                 "components": [
                %s]}
                """.formatted(args[2], String.join(",\n", sbom)));
        problems.forEach(System.err::println);
        System.exit(problems.isEmpty() ? 0 : 1);
    }

    /** @param coordinates the jar's directory in a Maven repository: group, artifact and version */
    private static String sbomEntry(Path jar, Path coordinates, String license)
            throws IOException, NoSuchAlgorithmException {
        String version = coordinates.getFileName().toString();
        String artifact = coordinates.getParent().getFileName().toString();
        String group = coordinates.getParent().getParent().toString().replace(File.separatorChar, '.');
        String file = jar.getFileName().toString();
        String classifier = file.substring((artifact + "-" + version).length(), file.length() - ".jar".length())
                .replaceFirst("^-", "?classifier=");
        String hash = HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(Files.readAllBytes(jar)));
        return """
                  {"type": "library", "group": "%1$s", "name": "%2$s", "version": "%3$s", "bom-ref": "%4$s",
                   "purl": "pkg:maven/%1$s/%2$s@%3$s%5$s", "licenses": [{"expression": "%6$s"}],
                   "hashes": [{"alg": "SHA-256", "content": "%7$s"}]}\
                """.formatted(group, artifact, version, file, classifier, license, hash);
    }

    private static List<Path> jars(String classPath) {
        return Arrays.stream(classPath.split(File.pathSeparator))
                .filter(entry -> entry.endsWith(".jar"))
                .map(Path::of)
                .filter(jar -> !UNUSED_JAR.matcher(jar.getFileName().toString()).find())
                .sorted(Comparator.comparing(Path::getFileName))
                .toList();
    }

    private static boolean isUnused(ZipEntry entry) {
        String name = entry.getName();
        return NATIVE.matcher(name).find()
                && (!SUPPORTED_CPU.matcher(name).find()
                        || UNSUPPORTED_SYSTEM.matcher(name).find());
    }

    /** A jar with nothing to remove stays identical to the published one. */
    private static Path copy(Path jar, Path directory) throws IOException {
        Path target = Files.createDirectories(directory).resolve(jar.getFileName());
        try (ZipFile source = new ZipFile(jar.toFile())) {
            if (source.stream().noneMatch(Libraries::isUnused)) {
                return Files.copy(jar, target);
            }
            try (ZipOutputStream out = new ZipOutputStream(new BufferedOutputStream(Files.newOutputStream(target)))) {
                for (ZipEntry entry : Collections.list(source.entries())) {
                    if (!isUnused(entry)) {
                        ZipEntry kept = new ZipEntry(entry.getName());
                        kept.setTime(entry.getTime());
                        out.putNextEntry(kept);
                        try (InputStream in = source.getInputStream(entry)) {
                            in.transferTo(out);
                        }
                    }
                }
            }
        }
        return target;
    }

    private static void extractLegalFiles(Path jar, Path directory) throws IOException {
        try (ZipFile source = new ZipFile(jar.toFile())) {
            for (ZipEntry entry : Collections.list(source.entries())) {
                if (LEGAL.matcher(entry.getName()).find()) {
                    String name = entry.getName().replaceFirst("^META-INF/", "").replace('/', '-');
                    try (InputStream in = source.getInputStream(entry)) {
                        Files.copy(in, Files.createDirectories(directory).resolve(name));
                    }
                }
            }
        }
    }
}
