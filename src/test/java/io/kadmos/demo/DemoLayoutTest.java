package io.kadmos.demo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import io.kadmos.dht.id.Id;
import io.kadmos.dht.membership.peer.MembershipSettings;
import io.kadmos.dht.record.SlotSpace;
import io.kadmos.platform.files.OwnSecret;

/** Tests which nodes and settings follow from the options and from an earlier start. */
final class DemoLayoutTest {

    @TempDir
    private Path directory;

    private DemoLayout layout(String... arguments) {
        return DemoLayout.of(directory, DemoOptions.parse(List.of(arguments)));
    }

    @Test
    void startsANewDemoWithSmallBucketsAndNoZones() {
        assertThat(layout().nodes()).isEqualTo(20);
        assertThat(layout().settings(20)).containsEntry("kadmos.kademlia.k", 3).containsEntry("kadmos.node.zone", "")
                .containsEntry("kadmos.replication.placement", "nearest").containsEntry("kadmos.peer.port", 7419);
    }

    @Test
    void listensOnLoopbackOnly() {
        assertThat(layout().settings(3)).containsEntry("server.address", "127.0.0.1")
                .containsEntry("management.server.address", "127.0.0.1")
                .containsEntry("kadmos.peer.bind-host", "127.0.0.1");
    }

    @Test
    void acceptsWritesOnADiskThatOtherFilesHaveNearlyFilled() {
        assertThat(layout().settings(3)).containsEntry("kadmos.storage.high-watermark", "100%");
    }

    @Test
    void takesTheSecretOfAllItsNodesWhateverTheEnvironmentSays() {
        DemoLayout layout = layout();
        assertThat(OwnSecret.isStored(directory)).isTrue();
        assertThat(layout().settings(3)).containsEntry("kadmos.cluster.secret", layout.secret())
                .containsEntry("kadmos.cluster.keyring-dir", "").containsEntry("kadmos.peer.insecure", false);
    }

    @Test
    void lengthensTheIntervalsAbove32Nodes() {
        DemoLayout layout = layout();
        assertThat(layout.scale(32).membership()).isEqualTo(MembershipSettings.DEFAULT);
        assertThat(layout.scale(32).tick()).isEqualTo(Duration.ofSeconds(1));
        assertThat(layout.scale(64).membership().pingInterval()).isEqualTo(Duration.ofSeconds(3));
        assertThat(layout.scale(64).tick()).isEqualTo(Duration.ofSeconds(3));
    }

    @Test
    void givesEveryNodeOfANewDemoASlotOfItsOwn() {
        DemoLayout layout = layout();
        assertThat(IntStream.rangeClosed(1, DemoOptions.MAX_NODES)
                .mapToObj(number -> layout.scale(number).slots()
                        .slotOf(Id.ofNode(layout.cluster(), DemoLayout.name(number)))))
                .doesNotHaveDuplicates();
    }

    @Test
    void keepsTheNameZonesAndSizeOfADirectoryOfAnEarlierVersion() throws IOException {
        for (int number = 1; number <= 5; number++) {
            Files.createDirectory(directory.resolve("node-" + number));
        }
        for (DemoLayout layout : List.of(layout(), layout())) {
            assertThat(layout.nodes()).isEqualTo(5);
            assertThat(layout.scale(1).slots()).isEqualTo(SlotSpace.DEFAULT);
            assertThat(layout.settings(5)).containsEntry("kadmos.cluster.name", "local")
                    .containsEntry("kadmos.node.zone", "zone-b")
                    .containsEntry("kadmos.cluster.initial-members", "node-1,node-2,node-3,node-4,node-5");
        }
    }

    @Test
    void startsEveryNodeThatMayHoldDataWhateverTheOptionsSay() throws IOException {
        Object initialMembers = layout("--nodes", "6").settings(1).get("kadmos.cluster.initial-members");
        assertThat(layout("--nodes=5").nodes()).as("after an interrupted first start").isEqualTo(6);
        Files.createDirectory(directory.resolve("node-9"));
        assertThat(List.of(layout(), layout("--nodes=5"), layout("--nodes=12"))).allSatisfy(
                each -> assertThat(each.settings(1)).containsEntry("kadmos.cluster.initial-members", initialMembers))
                .extracting(DemoLayout::nodes).containsExactly(9, 9, 12);
    }

    @Test
    void keepsZonesUntilAnOptionChangesThem() {
        assertThat(List.of(layout("--zones", "--k", "2"), layout(), layout("--zones", "2"), layout("--zones=0")))
                .extracting(each -> each.settings(3).get("kadmos.node.zone"))
                .containsExactly("zone-c", "zone-c", "zone-a", "");
    }

    @Test
    void rejectsACorruptFile() throws IOException {
        Files.writeString(directory.resolve("demo.properties"), "cluster=local\ninitial-nodes=99\nzones=0\n");
        assertThatThrownBy(this::layout).hasMessageContaining("demo.properties is corrupt");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {"--nodes 65 | --nodes must be a number between 5 and 64",
            "--nodes=4 | --nodes must be", "--nodes | --nodes must be", "--nodes --k 3 | --nodes must be",
            "--nodes 99999999999 | --nodes must be", "--k -1 | --k must be", "--zones many | --zones must be",
            "--k=2 --k 2 | --k is given twice"})
    void rejectsInvalidOptions(String arguments, String message) {
        assertThatThrownBy(() -> layout(arguments.split(" "))).hasMessageStartingWith(message);
    }
}
