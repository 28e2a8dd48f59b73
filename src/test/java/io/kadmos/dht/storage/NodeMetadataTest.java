package io.kadmos.dht.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

import io.kadmos.dht.id.Contact;
import io.kadmos.dht.id.Endpoint;
import io.kadmos.dht.id.Id;
import io.kadmos.dht.record.BootstrapRecord;
import io.kadmos.dht.record.DiskId;
import io.kadmos.dht.record.Member;
import io.kadmos.dht.record.RememberedNode;
import io.kadmos.dht.record.Safeguards;
import io.kadmos.dht.record.Slot;
import io.kadmos.dht.record.SlotSpace;
import io.kadmos.dht.runtime.Disk.Edit;

class NodeMetadataTest {

    private static final BootstrapRecord BOOTSTRAP_RECORD = new BootstrapRecord(
            List.of(new Member(Id.ofNode("c", "a"), new DiskId(1, 2)),
                    new Member(Id.ofNode("c", "b"), new DiskId(3, 4))),
            2, SlotSpace.DEFAULT);

    private final ManualDisk disk = new ManualDisk();

    @Test
    void aNewDiskKnowsNothing() {
        NodeMetadata metadata = load();
        assertThat(metadata.coordinator()).isEmpty();
        assertThat(metadata.bootstrapRecord()).isEmpty();
        assertThat(metadata.peers()).isEmpty();
        assertThat(metadata.promiseCeiling()).isZero();
    }

    @Test
    void everyStartIsCounted() {
        assertThat(load().incarnation()).isEqualTo(1);
        assertThat(load().incarnation()).isEqualTo(2);
    }

    @Test
    void doesNotCountTheWritesOfUnconfirmedStarts() {
        assertThat(load().unconfirmedEdits()).isZero();
        NodeMetadata second = load();
        assertThat(second.unconfirmedEdits()).isZero();
        second.rememberConfirmed(() -> {});
        disk.sync();
        assertThat(load().unconfirmedEdits()).isEqualTo(disk.durableEdits() - 2);
    }

    @Test
    void everythingRememberedIsThereAfterARestart() {
        NodeMetadata metadata = load();
        List<Contact> peers = List.of(new Contact(Id.ofNode("c", "a"), Endpoint.of(new byte[]{127, 0, 0, 1}, 7400)),
                new Contact(Id.ofNode("c", "b"), Endpoint.of(new byte[16], 65535)));
        metadata.rememberCoordinator(new DiskId(-1, 9), () -> {});
        metadata.rememberBootstrapRecord(BOOTSTRAP_RECORD, () -> {});
        metadata.rememberPeers(peers);
        List<RememberedNode> members = peers.stream().map(peer -> new RememberedNode(peer, "n".repeat(253),
                new DiskId(1, -2), "r".repeat(63), Safeguards.TOKENS, Instant.ofEpochMilli(7), true)).toList();
        metadata.rememberMembers(members);
        metadata.rememberKept(Set.of(new Slot(0), new Slot(0xffff)), () -> {});
        NodeMetadata restarted = load();
        assertThat(restarted.coordinator()).contains(new DiskId(-1, 9));
        assertThat(restarted.bootstrapRecord()).contains(BOOTSTRAP_RECORD);
        assertThat(restarted.peers()).isEqualTo(peers);
        assertThat(restarted.members()).isEqualTo(members);
        assertThat(restarted.kept()).containsExactlyInAnyOrder(new Slot(0), new Slot(0xffff));
        restarted.rememberKept(Set.of(), () -> {});
        assertThat(load().kept()).isEmpty();
    }

    @Test
    void corruptMetadataPreventsTheStartAndNamesTheRemedy() {
        load().rememberBootstrapRecord(BOOTSTRAP_RECORD, () -> {});
        disk.corrupt('n');
        AtomicReference<Optional<StorageException>> problem = new AtomicReference<>(Optional.empty());
        new NodeMetadata(disk).load(problem::set);
        assertThat(problem.get()).get().extracting(StorageException::getMessage).asString()
                .contains("corrupt", "formation", "empty the directory").doesNotContain("restore");
    }

    @Test
    void aCorruptHintIsForgotten() {
        load().rememberBootstrapRecord(BOOTSTRAP_RECORD, () -> {});
        for (byte[] hint : List.of(Layout.metadataKey("peers"), Layout.indexMark())) {
            disk.write(List.of(new Edit(hint, new byte[20])), () -> {});
        }
        assertThat(load().bootstrapRecord()).contains(BOOTSTRAP_RECORD);
        assertThat(load().peers()).isEmpty();
    }

    @Test
    void aBootstrapConfirmationIsExplicitAndDurable() {
        load().rememberBootstrapRecord(BOOTSTRAP_RECORD, () -> {});
        assertThat(load().isBootstrapConfirmed()).isFalse();
        load().rememberBootstrapConfirmed();
        assertThat(load().isBootstrapConfirmed()).isTrue();
    }

    @Test
    void metadataOfAnotherFormatPreventsTheStart() {
        disk.write(List.of(new Edit(DurableRows.nameOfPromiseCeiling(), Checksum.append(new byte[1]))), () -> {});
        AtomicReference<Optional<StorageException>> problem = new AtomicReference<>(Optional.empty());
        new NodeMetadata(disk).load(problem::set);
        assertThat(problem.get()).get().asString().contains("corrupt", "promise-ceiling");
    }

    private NodeMetadata load() {
        NodeMetadata metadata = new NodeMetadata(disk);
        metadata.load(problem -> assertThat(problem).isEmpty());
        disk.sync();
        return metadata;
    }
}
