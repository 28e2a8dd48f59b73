package io.kadmos.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

import io.kadmos.format.Json;

/** The nodes a, b and c hold all 8 slots. {@code OutageIT} follows the advice in a running cluster. */
final class DiagnosisTest {

    private static final String TOO_FEW = "\"active\": 8, \"underReplicated\": 8, \"withoutQuorum\": 0";
    private static final String NO_QUORUM = "\"active\": 8, \"underReplicated\": 8, \"withoutQuorum\": 8";

    @Test
    void aSingleNodeThatAnotherClusterKeepsCallingIsNotHealthy() {
        Json cluster = Json.parse("""
                {"self": {"name": "c"}, "replicationFactor": 1, "slots": {"total": 8, "active": 8},
                 "foreignNodes": [{"name": "a", "address": "10.0.0.1:7400"}]}""").orElseThrow();
        Json self = new Json().put("id", "c").put("name", "c").put("state", "active");

        assertThat(new Diagnosis(new ClusterState(cluster, List.of(self))).problems()).singleElement().asString()
                .contains("belongs to another cluster");
    }

    @Test
    void blamesASingleNodeThatSeveralNodesOfAnotherClusterCall() {
        Json cluster = Json.parse("""
                {"self": {"name": "c"}, "replicationFactor": 3, "slots": {"total": 8, "active": 8},
                 "foreignNodes": [{"name": "a", "address": "a:7400"}, {"name": "b", "address": "b:7400"}]}""")
                .orElseThrow();
        Json self = new Json().put("id", "c").put("name", "c").put("state", "active");

        Diagnosis diagnosis = new Diagnosis(new ClusterState(cluster, List.of(self)));

        assertThat(diagnosis.problems()).singleElement().asString().contains("c is alone", "by mistake");
        assertThat(diagnosis.warnings()).isEmpty();
    }

    @Test
    void namesANodeOfAnotherClusterAsAProblemIfItDisplacesAMember() {
        Diagnosis displaced = of(TOO_FEW, "a active", "b active", "c suspect");
        Diagnosis complete = of("\"active\": 8", "a active", "b active", "c active");
        Stream.of(displaced, complete).forEach(each -> each.state().cluster().put("foreignNodes",
                List.of(new Json().put("name", "c").put("address", "10.0.0.3:7400"))));

        assertThat(displaced.problems().getFirst()).contains("c at 10.0.0.3:7400 belongs to another cluster");
        assertThat(displaced.problems()).noneMatch(problem -> problem.contains("empty data directory"));
        assertThat(complete.problems()).isEmpty();
        assertThat(complete.warnings().getFirst()).contains("belongs to another cluster").doesNotContain("empty");
    }

    @Test
    void warnsOfAProcessWithTheNameOfAMemberEvenDuringAnOutage() {
        Diagnosis diagnosis = of(NO_QUORUM, "a active", "b suspect", "c suspect");
        diagnosis.state().cluster().put("duplicateNodes",
                List.of(new Json().put("name", "a").put("address", "10.0.0.9:7400")));

        assertThat(diagnosis.warnings()).singleElement().asString().contains("10.0.0.9:7400 has the name a", "Stop");
    }

    @Test
    void advisesNoRecoveryOfSlotsThatWaitForAStateTransfer() {
        assertThat(advice(NO_QUORUM + ", \"waitingForTransfer\": 8", "a active", "b active waiting", "c active"))
                .contains("8 of 8 slots", "state transfer", "Free disk space on b.")
                .doesNotContain("recover", "data directory");
        assertThat(advice(NO_QUORUM + ", \"waitingForTransfer\": 3", "a active", "b active", "c suspect"))
                .contains("5 of 8 slots have no quorum", "3 of 8 slots", "state transfer");
    }

    @Test
    void namesEachNodeWithALowerAuditLevelUnlessItsLevelIsUnknown() {
        Diagnosis diagnosis = of("\"active\": 8", "a active", "b active", "c active");
        diagnosis.state().nodes().get(0).put("auditLevel", "writes");
        diagnosis.state().nodes().get(1).put("auditLevel", "off");

        assertThat(diagnosis.warnings()).filteredOn(warning -> warning.contains("audit")).singleElement().asString()
                .startsWith("b has the audit level off").endsWith("kadmos.audit.level=writes.");
    }

    @Test
    void advisesWaitingWhileAllNodesRun() {
        assertThat(of(TOO_FEW, "a active", "b active", "c active").problems()).singleElement().asString()
                .contains("All nodes are running").doesNotContain("Start", "recover");
    }

    @Test
    void advisesFreeingSpaceForTheMissingCopies() {
        assertThat(advice(TOO_FEW, "a active", "b active", "c active full")).contains("free disk space on c");
    }

    /** A node that has restarted does not list a member that has been down since then. */
    @Test
    void advisesStartingAMemberThatIsNotListed() {
        assertThat(advice(TOO_FEW, "a active", "b active", "d active")).contains("node c holds slots", "Start it");
        Diagnosis withoutSpare = of(TOO_FEW, "a active", "b active");
        assertThat(withoutSpare.problems()).first().asString().contains("node c holds slots", "Start it");
        assertThat(withoutSpare.warnings()).isEmpty();
    }

    @Test
    void advisesAddingANodeBeforeARemovalOnlyWithoutASpare() {
        assertThat(advice(TOO_FEW, "a active", "b active", "c suspect"))
                .contains("add a node and run: kadmos remove-node c");
        assertThat(advice(TOO_FEW, "a active", "b active", "c suspect", "d active"))
                .contains("instead, run: kadmos remove-node c").doesNotContain("add a node");
    }

    @Test
    void doesNotAdviseWaitingForANodeThatServesNoSlot() {
        assertThat(advice(TOO_FEW, "a active", "b active", "c joining")).contains("c serves no slot", "readiness")
                .doesNotContain("wait");
        assertThat(advice(NO_QUORUM, "a active", "b joining", "c joining")).contains("b serves no slot")
                .doesNotContain("wait", "new data directory");
    }

    @Test
    void advisesAddingANodeWhenADrainLeavesTooFew() {
        assertThat(advice(TOO_FEW, "a active", "b active", "c draining")).contains("Add a node").doesNotContain("wait");
    }

    @Test
    void neverAdvisesEmptyingOrRemovingANodeWithoutAQuorum() {
        Diagnosis diagnosis = of(NO_QUORUM, "a active", "b suspect", "c suspect");
        assertThat(diagnosis.outage()).contains("all keys are unavailable");
        assertThat(String.join("\n", diagnosis.problems())).startsWith("8 of 8 slots have no quorum")
                .contains("c does not respond. Start it with its data directory.")
                .doesNotContain("empty", "remove-node", "add a node");
    }

    @Test
    void reportsAPartialOutage() {
        assertThat(of("\"active\": 8, \"withoutQuorum\": 3", "a active", "b suspect", "c suspect").outage())
                .contains("some keys are unavailable");
        assertThat(of(TOO_FEW, "a active", "b active", "c suspect").outage()).isEmpty();
    }

    @Test
    void advisesRecoveryWhenRunningNodesHaveLostTheirDisks() {
        assertThat(advice(NO_QUORUM, "a active", "b active", "c active")).contains("new data directory", "recover")
                .doesNotContain("wait");
    }

    @Test
    void reportsAnIncompleteBootstrapAndNothingElse() {
        Diagnosis diagnosis = of("\"active\": 0", "a joining", "b joining");
        assertThat(diagnosis.outage()).contains("all keys are unavailable");
        assertThat(diagnosis.problems()).singleElement().asString().contains("initial-members", "seeds");
        assertThat(diagnosis.warnings()).isEmpty();
    }

    @Test
    void onlyWarnsOfSlotsThatWaitForSpace() {
        Diagnosis diagnosis = of("\"active\": 8, \"withoutQuorum\": 0", "a active", "b active waiting", "c active");

        assertThat(diagnosis.problems()).isEmpty();
        assertThat(diagnosis.warnings().getFirst()).contains("b lacks the disk space to serve 2", "Free space");
    }

    private static String advice(String slots, String... nodes) {
        return String.join("\n", of(slots, nodes).problems());
    }

    /** Each node is a name, a state and optionally {@code full} or {@code waiting}. */
    private static Diagnosis of(String slots, String... nodes) {
        Json cluster = Json.parse("""
                {"self": {"name": "a"}, "replicationFactor": 3, "slots": {"total": 8, %s}, "brokenLinks": [],
                 "settled": true,
                 "placement": {"nodes": [{"id": "a"}, {"id": "b"}, {"id": "c"}]}}""".formatted(slots)).orElseThrow();
        return new Diagnosis(new ClusterState(cluster, Stream.of(nodes).map(node -> List.of(node.split(" ", -1)))
                .map(words -> new Json().put("id", words.getFirst()).put("name", words.getFirst())
                        .put("state", words.get(1)).put("slots", 8L)
                        .put("storage", new Json().put("full", words.contains("full"))
                                .put("slotsWaitingForSpace", words.contains("waiting") ? 2L : 0L)))
                .toList()));
    }
}
