package io.raftmq.chaos.architecture;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.methods;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaMethod;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.lang.CompositeArchRule;
import com.tngtech.archunit.lang.ConditionEvents;
import com.tngtech.archunit.lang.SimpleConditionEvent;
import com.tngtech.archunit.library.dependencies.SliceAssignment;
import com.tngtech.archunit.library.dependencies.SliceIdentifier;
import io.raftmq.chaos.docs.Repository;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The dependency rules of all modules, by package prefix. ARCHITECTURE.md gives their reasons. */
@AnalyzeClasses(packages = "io.raftmq", importOptions = OnlyMain.class)
final class ArchitectureTest {
    private static final String ROOT = "io.raftmq.";

    /** State machines: the same records give the same state on every replica. */
    private static final String[] PURE = ours(
            "broker.partition..",
            "broker.filter..",
            "meta.model..",
            "meta.state..",
            "meta.placement..",
            "meta.record..",
            "example.shop.model..");

    private static final int MAX_FILES_IN_PACKAGE = 60;

    /** The released API cannot move, and the Raft core keeps its hooks into JRaft package-private. The command line is not split yet. */
    private static final Set<String> LARGE_PACKAGES =
            Set.of("io.raftmq.client", "io.raftmq.store.raft", "io.raftmq.client.cli");

    private static final SliceAssignment EACH_PACKAGE = new SliceAssignment() {
        @Override
        public SliceIdentifier getIdentifierOf(JavaClass type) {
            return SliceIdentifier.of(type.getPackageName());
        }

        @Override
        public String getDescription() {
            return "each package";
        }
    };

    /** A package pattern would do, but ArchUnit compiles it again for every dependency. */
    private static final SliceAssignment EACH_PACKAGE_TREE = new SliceAssignment() {
        private final Pattern tree = Pattern.compile("io\\.raftmq\\.(?!store\\.)\\w+\\.\\w+");

        @Override
        public SliceIdentifier getIdentifierOf(JavaClass type) {
            Matcher name = tree.matcher(type.getPackageName());
            return name.lookingAt() ? SliceIdentifier.of(name.group()) : SliceIdentifier.ignore();
        }

        @Override
        public String getDescription() {
            return "each package tree outside the store";
        }
    };

    @ArchTest
    static final ArchRule NO_PACKAGE_CYCLES =
            slices().assignedFrom(EACH_PACKAGE).should().beFreeOfCycles();

    @ArchTest
    static final ArchRule NO_CYCLES_BETWEEN_PACKAGE_TREES =
            slices().assignedFrom(EACH_PACKAGE_TREE).should().beFreeOfCycles();

    /** Counts source files, since some modules are not on this class path. */
    @ArchTest
    static void packagesStaySmall(JavaClasses unused) {
        Pattern source = Pattern.compile(".*/src/main/java/(.*)/[^/]*\\.java");
        Map<String, Long> files = Repository.FILES.stream()
                .map(source::matcher)
                .filter(Matcher::matches)
                .collect(Collectors.groupingBy(path -> path.group(1).replace('/', '.'), Collectors.counting()));
        files.values().removeIf(count -> count <= MAX_FILES_IN_PACKAGE);
        assertThat(files.keySet())
                .as("packages with more than %d files: %s", MAX_FILES_IN_PACKAGE, files)
                .isSubsetOf(LARGE_PACKAGES);
    }

    @ArchTest
    static final ArchRule MODULES = CompositeArchRule.of(layers("", "chaos..", "broker..", "meta..", "store.."))
            .and(layers("", "chaos..", "broker..", "meta..", "client.."))
            .and(forbid("client..", "store.."))
            .and(forbid("store..", "client.."));

    @ArchTest
    static final ArchRule SERVERS_USE_ONLY_THE_CLIENTS_WIRE_FORMAT = noClasses()
            .that()
            .resideInAnyPackage(ours("broker..", "meta.."))
            .and()
            .resideOutsideOfPackages(ours("broker.web..", "broker.tool.."))
            .should()
            .dependOnClassesThat(resideInAPackage("io.raftmq.client..")
                    .and(not(resideInAPackage("io.raftmq.client.wire..")))
                    .and(not(resideInAnyPackage("io.raftmq.client.objectstore", "io.raftmq.client.settings"))));

    @ArchTest
    static final ArchRule THE_HTTP_SERVER_USES_ONLY_THE_CLIENTS_PUBLIC_API = noClasses()
            .that()
            .resideInAPackage("io.raftmq.broker.web.http..")
            .should()
            .dependOnClassesThat(
                    resideInAPackage("io.raftmq.client.*..").and(not(resideInAPackage("io.raftmq.client.wire.."))));

    @ArchTest
    static final ArchRule THE_WEB_DOES_NOT_USE_THE_COMMAND_LINE = forbid("broker.web..", "client.cli..");

    /** The shaded client jar leaves them out. */
    @ArchTest
    static final ArchRule ONLY_FRONT_ENDS_USE_ADMIN_OPERATIONS =
            only(ours("client.ops..", "client.cli..", "broker.web..", "broker.tool.."), "io.raftmq.client.ops..");

    @ArchTest
    static final ArchRule BROKER_LAYERS = layers(
            "broker.",
            "web..",
            "tool..",
            "admin..",
            "monitor..",
            "takeover..",
            "gateway..",
            "request..",
            "replica..",
            "cluster..",
            "net..",
            "metrics..",
            "api..",
            "partition..",
            "access..",
            "filter..",
            "config..");

    @ArchTest
    static final ArchRule REPLICA_LAYERS =
            layers("broker.replica.", "backlog", "tier", "disk", "host", "runtime", "read", "archive");

    @ArchTest
    static final ArchRule NOTHING_USES_THE_NODES_ASSEMBLY = forbid("broker.*..", "broker");

    @ArchTest
    static final ArchRule PARTITION_LAYERS =
            layers("broker.partition.", "decide..", "query", "result", "state..", "format..", "model..");

    @ArchTest
    static final ArchRule STORED_PARTITION_STATE_IS_PRIVATE =
            only(ours("broker.partition.."), "io.raftmq.broker.partition.format..");

    @ArchTest
    static final ArchRule FRONT_ENDS_GO_THROUGH_THE_BROKER_API = forbid(
                    "broker.gateway..", "broker.replica..", "broker.partition..", "broker.request..")
            .allowEmptyShould(true);

    @ArchTest
    static final ArchRule METADATA_LAYERS = CompositeArchRule.of(
                    layers("meta.", "runtime", "state", "placement", "model"))
            .and(layers("meta.", "state", "record", "model"))
            .and(classes()
                    .that()
                    .resideInAPackage("io.raftmq.meta..")
                    .should()
                    .onlyDependOnClassesThat()
                    .resideInAnyPackage(
                            "io.raftmq.meta..",
                            "io.raftmq.client.wire..",
                            "io.raftmq.store",
                            "io.raftmq.store.threads",
                            "com.google.protobuf..",
                            "org.slf4j..",
                            "org.jspecify..",
                            "java.."));

    @ArchTest
    static final ArchRule CLIENT_LAYERS = CompositeArchRule.of(
                    layers("client.", "consumer..", "routing..", "net..", "wire.."))
            .and(layers("client.", "producer..", "routing..", "net..", "wire.."))
            .and(forbid("client.wire..", "client"))
            .and(forbid("client.settings..", "client.cli..", "client.admin..", "client.routing..", "client.net.."))
            .and(forbid("client.objectstore..", "client", "client.cli..", "client.admin.."))
            .and(classes()
                    .that()
                    .resideInAPackage("io.raftmq.client")
                    .should()
                    .onlyDependOnClassesThat()
                    .resideInAnyPackage("io.raftmq.client", "java..", "org.jspecify.."));

    @ArchTest
    static final ArchRule STORE_LAYERS = CompositeArchRule.of(
                    forbid("store.commitlog..", "store.state..", "store.raft..", "store.transport.."))
            .and(forbid("store.state..", "store.commitlog..", "store.raft..", "store.transport.."))
            .and(only(
                    ours("store.commitlog.."),
                    ours(
                            "store.commitlog.write",
                            "store.commitlog.read",
                            "store.commitlog.index",
                            "store.commitlog.segment",
                            "store.commitlog.disk")));

    @ArchTest
    static final ArchRule JRAFT_TYPES_STAY_IN_THEIR_PACKAGES =
            only(ours("store.raft..", "store.transport.."), "com.alipay..");

    @ArchTest
    static final ArchRule DISRUPTOR_TYPES_STAY_IN_THEIR_PACKAGE = noClasses()
            .that()
            .resideOutsideOfPackage("io.raftmq.store.raft..")
            .and()
            .doNotHaveFullyQualifiedName("io.raftmq.store.transport.JraftHooks") // verifies them at the start
            .should()
            .dependOnClassesThat()
            .resideInAPackage("com.lmax..");

    @ArchTest
    static final ArchRule ROCKSDB_TYPES_STAY_IN_THEIR_PACKAGE = only(ours("store.state.."), "org.rocksdb..");

    @ArchTest
    static final ArchRule PERIODIC_TASKS_SURVIVE_THEIR_FAILURES = noClasses()
            .that()
            .resideInAnyPackage(ours("broker..", "meta..", "store..", "client.."))
            .and()
            .resideOutsideOfPackage("io.raftmq.store.threads")
            .and()
            .doNotHaveSimpleName("RetryScheduler") // passes on JRaft's own calls
            .should()
            .accessTargetWhere(describe(
                    "schedules a periodic task",
                    access -> access.getName().equals("scheduleWithFixedDelay")
                            || access.getName().equals("scheduleAtFixedRate")))
            .because("an exception silently cancels such a task: use Periodic");

    @ArchTest
    static final ArchRule STATE_MACHINES_ARE_PURE = noClasses()
            .that()
            .resideInAnyPackage(PURE)
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(
                    "java.util.concurrent..",
                    "java.net..",
                    "java.nio.file..",
                    "java.nio.channels..",
                    "java.io..",
                    "io.netty..",
                    "org.slf4j..")
            .orShould()
            .dependOnClassesThat()
            .haveNameMatching("java\\.util\\.(Random|Timer)|java\\.time\\.(Clock|Instant)|java\\.lang\\.Thread")
            .orShould()
            .callMethod(System.class, "currentTimeMillis")
            .orShould()
            .callMethod(System.class, "nanoTime");

    /** Checkers see only histories, and neither faults nor workloads know of each other. */
    @ArchTest
    static final ArchRule CHAOS_SUITE_LAYERS = CompositeArchRule.of(forbid(
                    "chaos.history",
                    "chaos.checker",
                    "chaos.cluster",
                    "chaos.fault",
                    "chaos.workload",
                    "chaos.scenario",
                    "client.."))
            .and(forbid(
                    "chaos.checker", "chaos.cluster", "chaos.fault", "chaos.workload", "chaos.scenario", "client.."))
            .and(forbid(
                    "chaos.cluster",
                    "chaos.history",
                    "chaos.checker",
                    "chaos.fault",
                    "chaos.workload",
                    "chaos.scenario",
                    "client.."))
            .and(forbid("chaos.fault", "chaos.checker", "chaos.workload", "chaos.scenario", "client.."))
            .and(forbid("chaos.workload", "chaos.fault", "chaos.scenario"))
            .and(forbid("chaos.network", "chaos.cluster", "chaos.history", "chaos.fault", "chaos.nemesis", "client.."))
            .and(forbid(
                    "chaos.nemesis", "chaos.checker", "chaos.workload", "chaos.soak", "chaos.report", "chaos.scenario"))
            .and(forbid("chaos.report", "chaos.cluster", "chaos.network", "chaos.scenario", "client.."));

    @ArchTest
    static final ArchRule CHECKERS_DO_NO_IO = noClasses()
            .that()
            .resideInAPackage("io.raftmq.chaos.checker")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("java.io", "java.nio..", "java.net");

    @ArchTest
    static final ArchRule EXAMPLES_USE_ONLY_THE_PUBLIC_API = noClasses()
            .that()
            .resideInAnyPackage(ours("example.."))
            .should()
            .dependOnClassesThat(resideInAPackage("io.raftmq..")
                    .and(not(resideInAPackage("io.raftmq.client")))
                    .and(not(resideInAPackage("io.raftmq.example.."))));

    @ArchTest
    static final ArchRule THE_PUBLIC_API_SHOWS_ONLY_ITSELF = methods()
            .that()
            .arePublic()
            .and()
            .areDeclaredInClassesThat(resideInAPackage("io.raftmq.client"))
            .should(new ArchCondition<>("mention only the JDK and the public API in their signatures") {
                @Override
                public void check(JavaMethod method, ConditionEvents events) {
                    Stream.concat(Stream.of(method.getRawReturnType()), method.getRawParameterTypes().stream())
                            .filter(type -> !isPublicApi(type.getBaseComponentType()))
                            .forEach(type -> events.add(SimpleConditionEvent.violated(
                                    method, method.getFullName() + " shows " + type.getName())));
                }
            });

    private static boolean isPublicApi(JavaClass type) {
        return type.isPrimitive()
                || type.getPackageName().startsWith("java.")
                || type.getPackageName().equals("io.raftmq.client");
    }

    /** Each package may use those after it, never those before it. */
    private static ArchRule layers(String prefix, String... topDown) {
        List<ArchRule> rules = new ArrayList<>();
        for (int i = 1; i < topDown.length; i++) {
            rules.add(forbid(
                    prefix + topDown[i],
                    Arrays.stream(topDown, 0, i).map(above -> prefix + above).toArray(String[]::new)));
        }
        return CompositeArchRule.of(rules);
    }

    private static ArchRule forbid(String user, String... used) {
        return noClasses()
                .that()
                .resideInAPackage(ROOT + user)
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(ours(used));
    }

    private static ArchRule only(String[] users, String... used) {
        return noClasses()
                .that()
                .resideOutsideOfPackages(users)
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(used);
    }

    private static String[] ours(String... packages) {
        return Arrays.stream(packages).map(name -> ROOT + name).toArray(String[]::new);
    }
}
