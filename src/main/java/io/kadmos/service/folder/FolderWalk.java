package io.kadmos.service.folder;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Gatherers;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.KeyRange;
import io.kadmos.dht.register.ListingDetail;
import io.kadmos.dht.register.NotApplied;
import io.kadmos.dht.register.RangePage;
import io.kadmos.dht.register.RangePage.Found;
import io.kadmos.problem.Outcomes;
import io.kadmos.problem.Problem;
import io.kadmos.problem.Problem.Kind;
import io.kadmos.service.KeyValueService;
import io.kadmos.service.api.Requester;
import io.kadmos.service.folder.FolderService.Failure;
import io.kadmos.service.folder.FolderService.Result;
import io.kadmos.service.limits.Reserved;
import io.kadmos.service.store.RetryPolicy;

/** The steps of one request for a folder. It collects their failures, and skips all steps after a failed one. */
final class FolderWalk {

    /** A walk stops after this many failures. */
    private static final int MAX_FAILURES = 100;
    private static final int PAGE = 500;
    private static final RetryPolicy RETRIES = new RetryPolicy(Duration.ofSeconds(10));

    private final KeyValueService values;
    private final Requester requester;
    private final List<Failure> failures = new ArrayList<>();
    private volatile boolean hasChangedFiles;
    private volatile boolean mayHaveChanged;

    /** Work on one key, which may run on another thread. */
    interface KeyStep {

        /** Returns whether it has changed anything. */
        boolean run(Found entry) throws IOException;
    }

    interface Step {

        void run() throws IOException;
    }

    FolderWalk(KeyValueService values, Requester requester) {
        this.values = values;
        this.requester = requester;
    }

    static boolean isMarker(Found entry) {
        return entry.name().endsWith("/") && entry.bytes() == 0;
    }

    Result result() {
        return new Result(List.copyOf(failures), hasChangedFiles);
    }

    /** Whether a step has failed, and it is certain that no step of {@link #forEach} has changed a key. */
    boolean hasFailedWithoutChange() {
        return !failures.isEmpty() && !mayHaveChanged;
    }

    /** Runs a step once, unless an earlier one has failed. */
    void then(Key key, Step step) {
        if (failures.isEmpty()) {
            always(key, step);
        }
    }

    void always(Key key, Step step) {
        try {
            step.run();
        } catch (Problem problem) {
            failures.add(new Failure(key, problem));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Runs a step for each key of a folder except its marker. If it stops early, the folder is among the failures. */
    void forEach(Key folder, int concurrency, KeyStep step) {
        then(folder, () -> forEachPage(folder, page -> {
            page.stream().takeWhile(_ -> failures.size() < MAX_FAILURES)
                    .gather(Gatherers.mapConcurrent(concurrency, entry -> attempt(step, entry)))
                    .forEach(failure -> failure.ifPresent(failures::add));
            if (failures.size() >= MAX_FAILURES) {
                throw new Problem(Kind.NOT_APPLIED, "the request stopped after " + MAX_FAILURES + " failed keys");
            }
            return true;
        }));
    }

    /**
     * The first key inside a folder that meets a condition.
     *
     * @throws Problem if the folder cannot be listed
     */
    Optional<Found> find(Key folder, Predicate<Found> condition) {
        List<Found> found = new ArrayList<>();
        forEachPage(folder, page -> !found.addAll(page.stream().filter(condition).limit(1).toList()));
        return found.stream().findFirst();
    }

    /** The action returns whether it wants the next page. */
    private void forEachPage(Key folder, Predicate<List<Found>> action) {
        for (String after = folder.text(); after != null;) {
            KeyRange rest = KeyRange.of(folder.text(), "").after(after);
            try (Reserved<RangePage> page = retried(() -> values.list(requester, rest, PAGE, ListingDetail.METADATA))) {
                after = action.test(page.get().entries().stream().map(Found.class::cast).toList())
                        ? page.get().next()
                        : null;
            }
        }
    }

    private Optional<Failure> attempt(KeyStep step, Found entry) {
        try {
            if (retried(() -> run(step, entry))) {
                mayHaveChanged = true;
                if (!isMarker(entry)) {
                    hasChangedFiles = true;
                }
            }
            return Optional.empty();
        } catch (Problem problem) { // a key that has gone since the listing needs no work
            return problem.kind() == Kind.NOT_FOUND ? Optional.empty() : Optional.of(new Failure(entry.key(), problem));
        }
    }

    private boolean run(KeyStep step, Found entry) {
        try {
            return step.run(entry);
        } catch (Problem problem) {
            if (List.of(Kind.OUTCOME_UNKNOWN, Kind.MOVE_INCOMPLETE, Kind.INTERNAL).contains(problem.kind())) {
                mayHaveChanged = true;
            }
            throw problem;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static <T> T retried(Supplier<T> operation) {
        try {
            return RETRIES.retry(operation);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw Outcomes.notApplied(NotApplied.Reason.CLOSED);
        }
    }
}
