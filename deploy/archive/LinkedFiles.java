import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Makes the links in the archive's documents work: copies the files that they lead to into {@code source/}, and points the links there.
 * Arguments: the checkout and the archive's directory.
 */
public final class LinkedFiles {
    private static final Pattern LINK = Pattern.compile("(?<=]\\()[^)#:\\s]+(?=[#)])");
    private static final Pattern BUILT_OR_HIDDEN = Pattern.compile("target|node_modules|\\..*");

    private final Path checkout;
    private final Path archive;
    private final Deque<Page> pages = new ArrayDeque<>();

    private record Page(Path original, Path copy) {}

    private LinkedFiles(Path checkout, Path archive) {
        this.checkout = checkout;
        this.archive = archive;
    }

    public static void main(String[] args) throws IOException {
        new LinkedFiles(Path.of(args[0]).toRealPath(), Path.of(args[1]).toRealPath()).run();
    }

    private void run() throws IOException {
        try (Stream<Path> files = Files.walk(archive)) {
            for (Path copy : files.filter(LinkedFiles::isPage).toList()) {
                Path name = archive.relativize(copy);
                Path root = Files.exists(checkout.resolve(name)) ? checkout : checkout.resolve("deploy");
                pages.add(new Page(root.resolve(name), copy));
            }
        }
        while (!pages.isEmpty()) {
            relink(pages.remove());
        }
    }

    /** A link that is already broken in the checkout stays as it is. */
    private void relink(Page page) throws IOException {
        Matcher link = LINK.matcher(Files.readString(page.copy()));
        StringBuilder text = new StringBuilder();
        while (link.find()) {
            Path target = page.original().resolveSibling(link.group()).normalize();
            if (target.startsWith(checkout) && Files.exists(target)) {
                String path = page.copy().getParent().relativize(include(target)).toString();
                link.appendReplacement(text, Matcher.quoteReplacement(path.replace(File.separatorChar, '/')));
            }
        }
        Files.writeString(page.copy(), link.appendTail(text));
    }

    /** Returns where the archive has this file or directory, after copying it if need be. */
    private Path include(Path original) throws IOException {
        Path name = checkout.relativize(original);
        if (Files.exists(archive.resolve(name))) {
            return archive.resolve(name);
        }
        Path copy = archive.resolve("source").resolve(name);
        if (Files.isDirectory(original)) {
            try (Stream<Path> children = Files.list(original)) {
                for (Path child : children.toList()) {
                    if (!BUILT_OR_HIDDEN.matcher(child.getFileName().toString()).matches()) {
                        include(child);
                    }
                }
            }
        } else if (!Files.exists(copy)) {
            Files.createDirectories(copy.getParent());
            Files.copy(original, copy);
            if (isPage(copy)) {
                pages.add(new Page(original, copy));
            }
        }
        return copy;
    }

    private static boolean isPage(Path file) {
        return file.toString().endsWith(".md");
    }
}
