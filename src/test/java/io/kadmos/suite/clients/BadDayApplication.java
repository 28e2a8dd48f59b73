package io.kadmos.suite.clients;

import static io.kadmos.suite.clients.BadDayProgram.COUNTER;
import static io.kadmos.suite.clients.BadDayProgram.ELECTION;
import static io.kadmos.suite.clients.BadDayProgram.FENCE;
import static io.kadmos.suite.clients.BadDayProgram.MIRROR;
import static io.kadmos.suite.clients.BadDayProgram.REGISTRATION;
import static io.kadmos.suite.clients.BadDayProgram.RESULT;
import static io.kadmos.suite.clients.BadDayProgram.WORKER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.kadmos.client.Entry;
import io.kadmos.client.KadmosClient;

/** Several instances of each {@link BadDayProgram}, their input, and the checks of their results. */
final class BadDayApplication implements AutoCloseable {

    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);
    private static final Duration INPUT_INTERVAL = Duration.ofSeconds(2);
    private static final int JOBS_PER_ROUND = 5;
    /** A mirror must read such a value, because it does not fit into an event. */
    private static final String LARGE_VALUE = " ".repeat(70_000);
    private static final String JOB = "running ";
    private static final Pattern ROUND = Pattern.compile("config/round=(\\d+)");
    private static final Pattern CLIENT_ERROR = Pattern
            .compile("(?:KadmosException|KadmosError|kadmos\\.\\S+Error): .*");
    private static final Pattern LOST_LOCK = Pattern.compile("\\blost\\b|lease");

    private final KadmosClient direct;
    private final ExampleLauncher launcher;
    private final Map<BadDayProgram, List<RunningExample>> instances = new EnumMap<>(BadDayProgram.class);
    private final AtomicInteger round = new AtomicInteger();
    private final Set<String> jobs = ConcurrentHashMap.newKeySet();
    private final CountDownLatch endOfInput = new CountDownLatch(1);
    private final FutureTask<Integer> input = new FutureTask<>(this::produceInput);
    private final Instant start = Instant.now();
    private final List<String> reportedFailures = new ArrayList<>();

    BadDayApplication(KadmosClient direct, ExampleLauncher launcher) {
        this.direct = direct;
        this.launcher = launcher;
        direct.put(FENCE, "0");
        Thread.ofPlatform().daemon().start(input);
    }

    /** Starts one more instance of each program. */
    void start(String route, ClientLanguage language, Map<String, String> variables) throws IOException {
        for (BadDayProgram program : BadDayProgram.values()) {
            String name = program + "-" + route;
            ProcessBuilder builder = launcher.prepare(language, program.source(language), variables);
            builder.environment().put("ADDRESS", name);
            instancesOf(program).add(new RunningExample(name, builder, program.isRepeated()));
        }
    }

    private List<RunningExample> instancesOf(BadDayProgram program) {
        return instances.computeIfAbsent(program, _ -> new ArrayList<>());
    }

    private Stream<RunningExample> allInstances() {
        return instances.values().stream().flatMap(List::stream);
    }

    /** Changes the configuration and keeps a short queue filled. Returns the last round. */
    private int produceInput() throws InterruptedException {
        do {
            direct.put("config/round", round.incrementAndGet() + LARGE_VALUE);
            for (long waiting = waitingJobs().size(); waiting < JOBS_PER_ROUND; waiting++) {
                String job = Integer.toString(jobs.size());
                jobs.add(job);
                direct.put("queue/" + job + ".job", job);
            }
        } while (!endOfInput.await(INPUT_INTERVAL.toMillis(), TimeUnit.MILLISECONDS));
        return round.get();
    }

    private List<String> waitingJobs() {
        return direct.keys("queue/").filter(key -> key.endsWith(".job")).toList();
    }

    /** Waits until every instance has done something new. */
    void awaitProgress() {
        List<Runnable> checks = new ArrayList<>();
        instances.forEach((program, examples) -> examples.forEach(example -> {
            long before = program == MIRROR ? round.get() : progress(program, example);
            checks.add(
                    () -> assertThat(progress(program, example)).as("progress of %s", example).isGreaterThan(before));
        }));
        checks.forEach(this::eventually);
    }

    /** A number that grows while the instance works. */
    private long progress(BadDayProgram program, RunningExample example) {
        return switch (program) {
            case MIRROR -> ROUND.matcher(String.join("\n", example.lines(""))).results()
                    .mapToLong(match -> Long.parseLong(match.group(1))).reduce(0, (_, later) -> later);
            case COUNTER, ELECTION -> example.lines(RESULT).size();
            case REGISTRATION -> direct.get("services/web/" + example.name()).flatMap(Entry::expiresAt)
                    .map(Instant::toEpochMilli).orElse(0L);
            case WORKER -> example.lines(JOB).size();
        };
    }

    private void eventually(Runnable check) {
        await().atMost(RunningExample.TIMEOUT).pollDelay(Duration.ZERO).pollInterval(POLL_INTERVAL)
                .failFast(this::assertNoCrash).untilAsserted(check::run);
    }

    /** A program that is repeated may end with an error of the client. The others must not end. */
    private void assertNoCrash() throws InterruptedException, ExecutionException {
        if (input.isDone()) {
            input.get();
        }
        assertThat(instancesOf(MIRROR)).filteredOn(RunningExample::hasEnded).isEmpty();
        assertThat(instancesOf(REGISTRATION)).filteredOn(RunningExample::hasEnded).isEmpty();
        assertThat(allInstances().flatMap(example -> example.failedRuns().stream()))
                .allMatch(CLIENT_ERROR.asPredicate());
    }

    /** The candidate that has written with the highest fence. */
    RunningExample leader() {
        return Collections.max(instancesOf(ELECTION), Comparator.comparingLong(candidate -> candidate.lines(RESULT)
                .stream().map(GuardedWrite::parse).mapToLong(GuardedWrite::fence).max().orElse(0)));
    }

    void awaitSuccessorOf(RunningExample leader) {
        eventually(() -> assertThat(leader()).isNotSameAs(leader));
    }

    /** Prints the failures since the last report. They depend on the machine's speed, so nothing asserts them. */
    void report(String period) {
        List<String> failures = allInstances().flatMap(BadDayApplication::failures)
                .collect(Collectors.toCollection(ArrayList::new));
        reportedFailures.forEach(failures::remove);
        reportedFailures.addAll(failures);
        long lostLocks = failures.stream().filter(LOST_LOCK.asPredicate()).count();
        System.out.printf("Bad day, %s (until %d s): %d failed calls, %d lost locks%n", period,
                start.until(Instant.now()).toSeconds(), failures.size() - lostLocks, lostLocks);
        failures.forEach(failure -> System.out.println("    " + failure));
    }

    private static Stream<String> failures(RunningExample example) {
        Stream<String> fatal = example.failedRuns().stream().map(output -> CLIENT_ERROR.matcher(output).results()
                .map(MatchResult::group).findFirst().orElse(output));
        Stream<String> logged = example.lines("").stream().filter(line -> line.contains("not registered: "));
        return Stream.concat(fatal, logged).map(failure -> example.name() + ": " + failure);
    }

    /** Ends the input, lets the programs finish their work, and checks the results of the whole day. */
    void finishAndVerify() throws InterruptedException, ExecutionException {
        endOfInput.countDown();
        instancesOf(ELECTION).forEach(RunningExample::stopRepeating);
        instancesOf(COUNTER).forEach(RunningExample::stopRepeating);
        int lastRound = input.get();
        eventually(() -> assertThat(instancesOf(MIRROR)).allMatch(mirror -> progress(MIRROR, mirror) == lastRound));
        eventually(() -> assertThat(waitingJobs()).isEmpty());
        eventually(() -> assertThat(output(WORKER, JOB)).as("jobs that ran").hasSameElementsAs(jobs));

        eventually(() -> assertThat(instancesOf(COUNTER)).allMatch(RunningExample::hasEnded));
        List<String> visits = output(COUNTER, RESULT);
        int unknownOutcomes = instancesOf(COUNTER).stream().mapToInt(counter -> counter.failedRuns().size()).sum();
        assertThat(visits).as("results of the updates").doesNotHaveDuplicates();
        assertThat(Integer.parseInt(direct.get("visits").orElseThrow().text())).as("the counter")
                .isBetween(visits.size(), visits.size() + unknownOutcomes);

        List<GuardedWrite> writes = output(ELECTION, RESULT).stream().map(GuardedWrite::parse).toList();
        assertThat(writes).filteredOn(write -> write.fence() < write.previousFence()).as("stale writes").isEmpty();
        System.out.printf("Bad day: %d updates, %d guarded writes, %d jobs%n", visits.size(), writes.size(),
                jobs.size());
    }

    private List<String> output(BadDayProgram program, String prefix) {
        return instancesOf(program).stream().flatMap(example -> example.lines(prefix).stream()).toList();
    }

    @Override
    public void close() {
        input.cancel(true);
        allInstances().forEach(RunningExample::close);
    }

    private record GuardedWrite(long fence, long previousFence) {

        static GuardedWrite parse(String line) {
            String[] fences = line.split(" ", 2);
            return new GuardedWrite(Long.parseLong(fences[0]), Long.parseLong(fences[1]));
        }
    }
}
