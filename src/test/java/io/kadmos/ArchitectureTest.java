package io.kadmos;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideOutsideOfPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaCodeUnitAccess;
import com.tngtech.archunit.core.domain.JavaMethod;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.domain.JavaPackage;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.core.importer.Location;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/**
 * Enforces the rules that keep the core deterministic and the packages separate.
 *
 * <p>
 * The rules apply to production classes; the null-marking rule also applies to tests.
 */
@AnalyzeClasses(packages = "io.kadmos", importOptions = ArchitectureTest.WithoutTests.class)
final class ArchitectureTest {

    private static final String ROOT = "io.kadmos";
    private static final String DHT = "io.kadmos.dht..";
    private static final String MACHINE = "io.kadmos.platform..";
    private static final String CLIENT = "io.kadmos.client";
    private static final DescribedPredicate<JavaClass> IN_CLIENT_JAR = named("in the client's jar",
            Pattern.compile("(\\[L)?io\\.kadmos\\.(client\\..*|format\\.(Json|DotSegments)(\\$.*)?)"));

    /** The permitted imports between packages, read from the table in dependencies.md. */
    private static final List<Row> TABLE = Row.read(Path.of("src/quality/dependencies.md"));

    /** Methods that read the clock, generate random numbers or leave the event loop, by class and method name. */
    private static final Pattern AMBIENT = Pattern.compile(String.join("|",
            "java\\.time\\.(\\w|\\.)+\\.now",
            "java\\.time\\.(Clock|InstantSource)\\.(system|tick).*",
            "java\\.lang\\.System\\.(nanoTime|currentTimeMillis)",
            "java\\.lang\\.(Strict)?Math\\.random",
            "java\\.util\\.UUID\\.randomUUID",
            "java\\.util\\.concurrent\\.ThreadLocalRandom\\..*",
            "java\\.util\\.Random\\.<init>",
            "java\\.security\\.SecureRandom\\.(<init>|getInstance.*)",
            "java\\.util\\.random\\.RandomGenerator\\.(getDefault|of)",
            "java\\.util\\.concurrent\\.(CompletableFuture|CompletionStage|Future)"
                    + "\\.(join|get|.*Async|orTimeout|completeOnTimeout|delayedExecutor)"));

    /** Overloads that omit the seed or random source argument, and are therefore nondeterministic. */
    private static final Pattern AMBIENT_WITHOUT_A_SOURCE = Pattern.compile(String.join("|",
            "java\\.util\\.Collections\\.shuffle\\(1\\)",
            "java\\.util\\.SplittableRandom\\.<init>\\(0\\)"));

    private static final Pattern SOCKETS = Pattern.compile("java\\.net\\.(.*Socket.*|Inet.*Address.*|NetworkInterface)"
            + "|java\\.nio\\.channels\\..*");
    private static final Pattern FILES = Pattern
            .compile("java\\.io\\.(File.*|RandomAccessFile)|java\\.nio\\.file\\..*");
    private static final Pattern THREADS = Pattern.compile("java\\.lang\\.(Thread|Thread[A-Z$].*|ScopedValue.*)"
            + "|java\\.util\\.Timer(Task)?");
    private static final Pattern CONCURRENCY = Pattern.compile("java\\.util\\.concurrent\\..*");
    private static final Pattern FUTURES = Pattern.compile("java\\.util\\.concurrent\\."
            + "(CompletableFuture|CompletionStage|CompletionException|CancellationException)");

    private static final JavaClasses SHIPPED_AND_TESTS = new ClassFileImporter()
            .importPackages(ROOT);

    @ArchTest
    static final ArchRule packagesHaveNoCycles = slices().matching("io.kadmos.(**)").should().beFreeOfCycles()
            .allowEmptyShould(true);

    @ArchTest
    static final ArchRule noPackageImportsTheMainClass = noClasses().that().resideOutsideOfPackage(ROOT)
            .should().dependOnClassesThat().resideInAPackage(ROOT).allowEmptyShould(true);

    @ArchTest
    static final ArchRule coreKnowsOnlyTheJdkAndSlf4jAndJspecify = classes().that().resideInAPackage(DHT)
            .should().onlyDependOnClassesThat()
            .resideInAnyPackage(DHT, "java..", "javax.crypto..", "org.slf4j..", "org.jspecify.annotations..")
            .allowEmptyShould(true);

    @ArchTest
    static final ArchRule onlyMachineKnowsVertxAndRocksDb = noClasses().that().resideOutsideOfPackage(MACHINE)
            .should().dependOnClassesThat().resideInAnyPackage("io.vertx..", "io.netty..", "org.rocksdb..",
                    "org.conscrypt..");

    @ArchTest
    static final ArchRule onlyOnePackageKnowsTomcat = noClasses().that().resideOutsideOfPackage("io.kadmos.http.tomcat")
            .should().dependOnClassesThat(resideInAnyPackage("org.apache.catalina..", "org.apache.coyote..",
                    "org.apache.tomcat..", "org.springframework.boot.tomcat..")
                    .and(not(resideInAnyPackage("org.apache.tomcat.util.http.parser")))); // parsers need no server

    @ArchTest
    static final ArchRule serviceAndAccessDoNotKnowHttp = noClasses().that()
            .resideInAnyPackage("io.kadmos.service..", "io.kadmos.access..")
            .should().dependOnClassesThat().resideInAnyPackage("jakarta.servlet..", "org.springframework.web..",
                    "org.springframework.http..", "io.kadmos.http..");

    /** The client's jar has only these classes of the project, and one library. */
    @ArchTest
    static final ArchRule clientKnowsOnlyTheJdkAndAJsonParser = classes().that(IN_CLIENT_JAR).should()
            .onlyDependOnClassesThat(IN_CLIENT_JAR
                    .or(resideInAnyPackage("java..", "javax.net..", "tools.jackson.core..", "org.jspecify..")));

    /** Programs compile against these members, so a line may be added to the file, but never changed or removed. */
    @ArchTest
    static void theClientsApiIsTheRecordedOne(JavaClasses shipped) throws IOException {
        List<String> api = shipped.stream().filter(type -> type.getPackageName().equals(CLIENT))
                .filter(type -> type.getModifiers().contains(JavaModifier.PUBLIC))
                .flatMap(type -> type.getMembers().stream())
                .filter(member -> member.getModifiers().contains(JavaModifier.PUBLIC))
                .map(member -> member instanceof JavaMethod method
                        ? method.reflect().toGenericString()
                        : member.getFullName())
                .map(line -> line.replaceAll("^public |(java\\.[a-z.]+|io\\.kadmos\\.client\\.)(?=[A-Z])", ""))
                .toList();
        assertThat(api).noneMatch(line -> line.contains("io.kadmos"))
                .containsExactlyInAnyOrderElementsOf(Files.readAllLines(Path.of("src/test/resources/client-api.txt")));
    }

    /** A class that is added here needs its assumptions checked in {@code TomcatInternalsIT}. */
    @ArchTest
    static void fewClassesExtendTomcatInternals(JavaClasses shipped) {
        assertThat(shipped.stream().filter(each -> each.getAllRawSuperclasses().stream()
                .anyMatch(resideInAnyPackage("org.apache.coyote..", "org.apache.tomcat..")))
                .map(JavaClass::getSimpleName))
                .containsExactlyInAnyOrder("ClientProtocol", "ClientEndpoint", "MonitoredConnection",
                        "StrictHttp11Processor");
    }

    @ArchTest
    static final ArchRule coreAndMachineDoNotKnowSpring = noClasses().that().resideInAnyPackage(DHT, MACHINE)
            .should().dependOnClassesThat().resideInAPackage("org.springframework..").allowEmptyShould(true);

    @ArchTest
    static final ArchRule onlyObservabilityAndConfigKnowMicrometer = noClasses().that()
            .resideOutsideOfPackages("io.kadmos.observability..", "io.kadmos.config..")
            .should().dependOnClassesThat().resideInAPackage("io.micrometer..");

    @ArchTest
    static final ArchRule onlyObservabilityKnowsOpenTelemetry = noClasses().that()
            .resideOutsideOfPackage("io.kadmos.observability..")
            .should().dependOnClassesThat().resideInAPackage("io.opentelemetry..");

    @ArchTest
    static final ArchRule coreOpensNoSocket = coreDoesNotUse(named("sockets", SOCKETS));

    @ArchTest
    static final ArchRule coreTouchesNoFile = coreDoesNotUse(named("files", FILES));

    @ArchTest
    static final ArchRule coreStartsNoThread = coreDoesNotUse(named("threads", THREADS));

    @ArchTest
    static final ArchRule coreNeedsNoConcurrency = coreDoesNotUse(
            named("concurrency other than futures", CONCURRENCY).and(not(named("futures", FUTURES))));

    @ArchTest
    static final ArchRule onlyRpcAndNodeUseFutures = noClasses().that().resideInAPackage(DHT)
            .and().resideOutsideOfPackages("io.kadmos.dht.rpc..", "io.kadmos.dht.node..")
            .should().dependOnClassesThat(named("futures", FUTURES)).allowEmptyShould(true);

    @ArchTest
    static final ArchRule coreHasNoClockNoRandomnessAndNoWaiting = noClasses().that().resideInAPackage(DHT)
            .should().accessTargetWhere(isAmbient()).allowEmptyShould(true);

    @ArchTest
    static void packagesImportOnlyWhatTheTableAllows(JavaClasses shipped) {
        assertThat(TABLE).allSatisfy(row -> row.rule().check(shipped));
    }

    @ArchTest
    static void theTableAllowsNothingThatIsNotUsed(JavaClasses shipped) {
        assertThat(TABLE.stream().flatMap(row -> row.unused(shipped).map(name -> row.importer() + " -> " + name)))
                .isEmpty();
    }

    @ArchTest
    static void theTableHasEveryPackageAndNoOther(JavaClasses shipped) {
        assertThat(packagesOf(shipped).map(JavaPackage::getName).filter(name -> !name.equals(ROOT)))
                .containsExactlyInAnyOrderElementsOf(TABLE.stream().map(Row::importer).toList());
    }

    /** The model of the API is only a test, and uses null for an absent key throughout. */
    @Test
    void everyPackageIsNullMarked() {
        assertThat(packagesOf(SHIPPED_AND_TESTS).filter(each -> !each.getName().equals("io.kadmos.model")))
                .allMatch(each -> each.isAnnotatedWith(NullMarked.class), "has a package-info that is @NullMarked");
    }

    /** A reader who searches for a type must find one file. */
    @Test
    void noFileNameIsUsedTwice() throws IOException {
        try (Stream<Path> files = Files.walk(Path.of("src/main/java"))) {
            assertThat(files.filter(Files::isRegularFile).map(file -> file.getFileName().toString())
                    .filter(name -> !name.equals("package-info.java"))).doesNotHaveDuplicates();
        }
    }

    private static ArchRule coreDoesNotUse(DescribedPredicate<JavaClass> forbidden) {
        return noClasses().that().resideInAPackage(DHT)
                .should().dependOnClassesThat(forbidden).allowEmptyShould(true);
    }

    private static DescribedPredicate<JavaClass> named(String description, Pattern name) {
        return describe("are " + description, type -> name.matcher(type.getName()).matches());
    }

    private static DescribedPredicate<JavaAccess<?>> isAmbient() {
        return describe("the target is a clock, a source of randomness or a wait", access -> {
            var target = access.getTargetOwner().getName() + "." + access.getTarget().getName();
            return AMBIENT.matcher(target).matches()
                    || AMBIENT_WITHOUT_A_SOURCE.matcher(target + "(" + argumentCount(access) + ")").matches();
        });
    }

    private static int argumentCount(JavaAccess<?> access) {
        return access instanceof JavaCodeUnitAccess<?> call ? call.getTarget().getRawParameterTypes().size() : 0;
    }

    private static Stream<JavaPackage> packagesOf(JavaClasses all) {
        return all.stream().map(JavaClass::getPackage).distinct();
    }

    /** ArchUnit's own option recognizes tests only directly below {@code target}. */
    static final class WithoutTests implements ImportOption {

        @Override
        public boolean includes(Location location) {
            return !location.contains("/test-classes/");
        }
    }

    /** One row of the table: a package, and the other packages that it may import. */
    private record Row(String importer, List<String> imported) {

        private static final Pattern LINE = Pattern.compile("\\| `([a-z.]+)` \\| (.*) \\|");
        private static final Pattern PACKAGE = Pattern.compile("(every package of )?`([a-z.]+)`");

        static List<Row> read(Path document) {
            try {
                return Files.readAllLines(document).stream().dropWhile(line -> !line.equals("| Package | May import |"))
                        .map(LINE::matcher).filter(Matcher::matches)
                        .map(line -> new Row(ROOT + "." + line.group(1), packages(line.group(2)))).toList();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        private static List<String> packages(String cell) {
            return PACKAGE.matcher(cell).results()
                    .map(name -> ROOT + "." + name.group(2) + (name.group(1) == null ? "" : "..")).toList();
        }

        /** The packages of {@link #named()} that no class of the importer uses. */
        Stream<String> unused(JavaClasses shipped) {
            List<String> used = shipped.stream().filter(each -> each.getPackageName().equals(importer))
                    .flatMap(each -> each.getDirectDependenciesFromSelf().stream())
                    .map(dependency -> dependency.getTargetClass().getPackageName()).distinct().toList();
            return named().filter(name -> !used.contains(name));
        }

        /** The packages that are named individually. */
        Stream<String> named() {
            return imported.stream().filter(name -> !name.endsWith(".."));
        }

        ArchRule rule() {
            var allowed = Stream.concat(Stream.of(importer), imported.stream()).toArray(String[]::new);
            return classes().that().resideInAPackage(importer)
                    .should()
                    .onlyDependOnClassesThat(resideOutsideOfPackage(ROOT + "..").or(resideInAnyPackage(allowed)))
                    .as(importer + " imports only " + imported);
        }
    }
}
