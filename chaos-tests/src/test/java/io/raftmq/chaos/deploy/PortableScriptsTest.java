package io.raftmq.chaos.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The release archive's scripts avoid what macOS lacks: features of bash 4 and later, and options of the GNU tools. */
class PortableScriptsTest {
    /** Each pattern, with an example that it must find. */
    private static final Map<String, String> MISSING = Map.ofEntries(
            Map.entry("\\b(mapfile|readarray|coproc)\\b", "mapfile -t lines"),
            Map.entry("\\b(declare|local|typeset) -\\w*[Agnlu]", "local -A seen"),
            Map.entry("\\$\\{\\w+(\\[.*])?(,|\\^|@[A-Za-z])", "${name,,}"),
            Map.entry("\\$\\{\\w+(\\[ *-\\d|:\\d+:-\\d)", "${words[-1]}"),
            Map.entry("&>>|\\|&|;&", "run |& tee"),
            Map.entry("(?<!\\$)\\{\\w+}[<>]", "exec {socket}<>file"),
            Map.entry("\\[\\[? (! )?-v |\\bwait -n|%\\(.*\\)T", "[[ -v name ]]"),
            Map.entry("\\bread [^;|]*(-t *\\d*\\.\\d|-N|-i )", "read -r -t 0.5 line"),
            Map.entry("\\b(BASHPID|EPOCHSECONDS|EPOCHREALTIME|globstar|lastpipe|inherit_errexit)\\b", "$BASHPID"),
            Map.entry("\\b(sed -i|grep -\\w*P|stat -c|date -d|xargs -r|nproc|flock|tac)\\b", "stat -c %s file"));

    @Test
    void thePatternsFindTheirExamples() {
        MISSING.forEach((pattern, example) -> assertThat(example).containsPattern(pattern));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "raftmq",
                "cluster",
                "quickstart",
                "lib/common.sh",
                "lib/nodes.sh",
                "lib/sizing.sh",
                "class-cache",
                "lib/class-cache.sh"
            })
    void aScriptUsesNoneOfThem(String script) throws IOException {
        List<String> code = Files.readAllLines(Script.DEPLOY.resolve(script)).stream()
                .filter(line -> !line.strip().startsWith("#"))
                .toList();
        for (String pattern : MISSING.keySet()) {
            assertThat(code).as(pattern).noneMatch(Pattern.compile(pattern).asPredicate());
        }
    }
}
