package io.kadmos.simulation.mutants;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import io.kadmos.simulation.script.Ending;

/** Tests that each mutant is caught within a few seeds, and that the unmodified protocol passes the same seed. */
@Tag("seeds")
@Timeout(value = 2, unit = TimeUnit.HOURS)
class MutantTest {

    /** Every code change alters what a seed does, so the search continues for this many seeds after the known one. */
    private static final long SEARCH = 400;
    /** A mutant that only a later seed catches is caught by luck, and needs a scripted scenario. */
    private static final long MAX_KNOWN_SEED = 200;
    private static final Pattern MUTANTS_OF_A_RULE = Pattern.compile("Mutants?:[^.]+");

    /** A seed that catches a mutant, or is shortly before such a seed. */
    private static long seed(Mutant mutant) {
        return switch (mutant) {
            case RESPONSE_BEFORE_DURABLE, CEILING_OF_ONE_EPOCH, DECREE_NOT_DURABLE -> 2;
            case GUARD_OFF, VALIDATION_WITHOUT_PRIORITY -> 2;
            case CHOSEN_BY_ONE, FUNCTION_APPLIED_ONCE -> 3;
            case MEMBER_COUNTED_TWICE -> 3;
            case RECORD_READ_LOCALLY, PRESENT_FORGOTTEN -> 4;
            case BEGINS_WITH_THE_GONE, SURVIVORS_IGNORED, LEAVES_UNRELEASED -> 11;
            case COMPARED_KEY_UNLOCKED -> 32;
            case EARLY_WHEN_FULL, PROMISE_UNCHECKED, ONE_PROMISE_IS_CHOSEN -> 3;
            case LISTED_BY_ONE -> 29;
            case DECREES_IGNORED -> 122;
            case READ_WITHOUT_IDENTITY_ROUND -> 34;
            case TRANSFER_FROM_ONE -> 159;
            default -> 1;
        };
    }

    @Test
    void noMutantIsPinnedToARareSeed() {
        assertThat(Stream.of(Mutant.values()).filter(mutant -> seed(mutant) > MAX_KNOWN_SEED)).isEmpty();
    }

    /** These scenarios leave nothing to timing, so every seed must tell the mutant from the protocol. */
    @ParameterizedTest
    @EnumSource(names = {"OLDER_EPOCH_READ", "ABSENT_AT_ZERO", "SEAL_IGNORED", "CORRUPT_WITHOUT_PROMISE",
            "FIRST_PROMISE_TAKEN", "DEPARTED_FORGOTTEN", "SENT_FORGOTTEN", "ANY_TRANSITION", "BATCH_COUNTS_ONCE",
            "FAILED_FROM_PREPARE_ALONE", "RUN_JOINED_LATE", "LOOKUPS_UNLIMITED", "UNCHOSEN_HIDDEN",
            "OLDER_TOMBSTONE_HIDDEN", "CHANGED_ROW_HIDDEN", "HIDDEN_REMOVED_EARLY", "UNCONFIRMED_TRUSTED",
            "RANGE_WITHOUT_TOMBSTONES", "SECOND_PASS_SKIPPED", "PROGRESS_RENEWED", "RESTORED_BY_ANY_QUORUM",
            "LOST_ROWS_UNNOTICED", "PUT_JOINS_LATE", "SUCCESSOR_REUSED", "PREDECESSOR_IS_CHOSEN",
            "COMMIT_KEEPS_VERSION", "RANGE_WITHOUT_HIDDEN", "STATE_READ_LOCALLY", "BLIND_WRITE_OVER_ROWS",
            "BLIND_WRITE_SKIPS_CACHE", "GROUP_OVER_RECORD", "GROUP_PROMISED_BY_ONE", "GROUP_ACCEPTED_BY_ONE",
            "GROUP_IGNORES_RECORDS", "GROUP_ACCEPT_FORGOTTEN", "PAGE_WITHOUT_MAJORITY", "LISTED_BALLOT_IGNORED",
            "SUMMARY_SURVIVES"})
    @Tag("long")
    void isCaughtByEachOfTheFirstSeedsOfItsScript(Mutant mutant) throws Throwable {
        for (long seed = 1; seed <= 3; seed++) {
            assertThat(mutant.shape().ending(seed)).isEqualTo(Ending.HELD);
            assertThat(MutantHunt.first(mutant, seed, 1, mutant.shape())).isEqualTo(seed);
        }
    }

    /** The paths of pages, summaries and groups must also occur among random faults. */
    @ParameterizedTest
    @EnumSource(names = {"GROUP_IGNORES_RECORDS", "PAGE_WITHOUT_MAJORITY", "LISTED_BALLOT_IGNORED", "SUMMARY_SURVIVES"})
    @Tag("long")
    @Tag("search")
    void isAlsoCaughtByAnOrdinaryRun(Mutant mutant) throws Throwable {
        assertThat(Shape.ORDINARY.ending(MutantHunt.first(mutant, 1, SEARCH, Shape.ORDINARY))).isEqualTo(Ending.HELD);
    }

    @Test
    void everyMutantClassIsDeclared() throws IOException {
        try (Stream<Path> sources = Files.walk(Path.of("src/test/java/io/kadmos/dht"))) {
            assertThat(sources.map(Path::toString).filter(source -> source.endsWith("Mutant.java"))
                    .map(source -> source.substring("src/test/java/".length()).replace(".java", "").replace('/', '.')))
                    .containsExactlyInAnyOrderElementsOf(
                            Stream.of(Mutant.values()).map(Mutant::type).toList());
        }
    }

    @Test
    void everyMutantIsListedInTheProtocol() throws IOException {
        StringBuilder rules = new StringBuilder();
        try (Stream<Path> pages = Files.list(Path.of("docs/internals/protocol"))) {
            for (Path page : pages.toList()) {
                MUTANTS_OF_A_RULE.matcher(Files.readString(page)).results().forEach(list -> rules.append(list.group()));
            }
        }
        assertThat(Stream.of(Mutant.values()).filter(mutant -> rules.indexOf("`" + mutant + "`") < 0))
                .as("mutants that no rule of the protocol names").isEmpty();
    }

    /** Finds a stale target after a rename, without running a simulation. */
    @Test
    void everyTargetAndItsReplacementExist() throws ClassNotFoundException {
        for (Mutant mutant : Mutant.values()) {
            for (Mutant.Target target : mutant.targets()) {
                for (String type : List.of(target.type(), mutant.type())) {
                    assertThat(Class.forName(type).getDeclaredMethods()).as("%s: %s", mutant, type)
                            .anyMatch(method -> method.getName().equals(target.method()));
                }
            }
        }
    }

    /** A scenario that does not complete without the mutant proves nothing, and fails the test. */
    @ParameterizedTest
    @EnumSource(Mutant.class)
    @Tag("long")
    @Tag("search")
    void isCaughtByASeedThatTheUnmodifiedProtocolPasses(Mutant mutant) throws Throwable {
        long seed = MutantHunt.first(mutant, seed(mutant), SEARCH, mutant.shape());
        assertThat(mutant.shape().ending(seed)).isEqualTo(Ending.HELD);
    }
}
