package io.raftmq.chaos.docs;

import io.raftmq.broker.config.Setting;
import io.raftmq.client.settings.GroupTable;
import io.raftmq.client.settings.TopicTable;
import java.lang.module.ModuleFinder;
import java.nio.file.Files;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/** Decides whether a name that the manual sets as code exists in the sources. */
final class Names {
    private static final String DOTTED = "[a-z][a-z0-9-]*(?:\\.[a-z][a-z0-9-]*)+";

    /** Each of our types, with the text of the files that declare a type of that name. */
    private final Map<String, String> types = new HashMap<>();

    /** The identifiers, flags and dotted keys of the sources, outside Java comments. */
    private final Set<String> words = new HashSet<>();

    private final Set<String> packages = new HashSet<>();

    Names() {
        Arrays.stream(Setting.values()).map(Setting::environmentName).forEach(words::add);
        TopicTable.CHANGE.options().forEach(row -> words.add("--" + row.key()));
        GroupTable.CHANGE.options().forEach(row -> words.add("--" + row.key()));
        ModuleFinder.ofSystem()
                .findAll()
                .forEach(module -> words.add(module.descriptor().name()));
        Pattern word = Pattern.compile("--[a-z][a-z0-9-]*|\\w+");
        for (String file : Repository.sources()) {
            if (file.endsWith("/ManualTest.java")) {
                continue; // it names what must not exist
            }
            String code = Repository.read(file).replaceAll("(?m)^\\s*(/\\*|\\* |//).*$", "");
            word.matcher(code).results().forEach(match -> words.add(match.group()));
            Repository.find("(?:[\"'<\\s]|-D)(" + DOTTED + ")", code).forEach(words::add);
            Repository.find("(?m)^package ([\\w.]+);", code).forEach(packages::add);
            Repository.find("\\b(?:class|interface|enum|record|message) ([A-Z]\\w*)", code)
                    .forEach(type -> types.merge(type, code, String::concat));
        }
    }

    /** True also for code that is not a name, such as an expression. */
    boolean exists(String span) {
        String name = span.replaceFirst("\\(.*\\)$", "");
        if (name.matches("[A-Z]\\w*[a-z]\\w*[.#]\\w+")) {
            String[] parts = name.split("[.#]", 2);
            return types.containsKey(parts[0])
                    ? Pattern.compile("\\b" + parts[1] + "\\b")
                                    .matcher(types.get(parts[0]))
                                    .find()
                            || isFile(name)
                    : words.contains(parts[0]) || isFile(name);
        }
        if (name.matches("[A-Za-z]\\w*[A-Z]\\w*|[A-Z][a-z]+")) {
            return words.contains(name);
        }
        if (name.matches("--[a-z].*")) {
            return Repository.find("(--[a-z][a-z0-9-]*)", name).allMatch(words::contains);
        }
        if (name.matches("(-D)?" + DOTTED + "(=.*)?")) {
            String key = name.replaceAll("^-D|=.*", "");
            return words.contains(key)
                    || isFile(key)
                    || packages.stream().anyMatch(full -> (full + ".").contains(key + "."));
        }
        return Repository.find("^([\\w.-]+/[\\w./-]*)(?: |$)", name)
                .filter(path -> Repository.DIRECTORIES.contains(path.substring(0, path.indexOf('/')))
                        && !path.contains("/target"))
                .allMatch(path -> Files.exists(Repository.ROOT.resolve(path)));
    }

    private static boolean isFile(String name) {
        return Repository.FILES.stream().anyMatch(file -> ("/" + file).endsWith("/" + name));
    }
}
