package io.kadmos.dht.membership;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

import io.kadmos.dht.id.Contact;
import io.kadmos.dht.id.Endpoint;
import io.kadmos.dht.id.Id;
import io.kadmos.dht.membership.MembershipFixture.Resident;
import io.kadmos.dht.membership.peer.MembershipSettings;
import io.kadmos.dht.message.Announcement;
import io.kadmos.dht.message.Introduction;
import io.kadmos.dht.message.Request;
import io.kadmos.dht.message.Response;
import io.kadmos.dht.record.BootstrapFlags;
import io.kadmos.dht.record.BootstrapRecord;
import io.kadmos.dht.record.DiskId;
import io.kadmos.dht.record.Member;
import io.kadmos.dht.record.NodeProfile;
import io.kadmos.dht.record.NodeState;
import io.kadmos.dht.record.SlotSpace;
import io.kadmos.dht.rpc.CallResult;

/** Tests how an initial member responds to scripted messages from the bootstrap coordinator. */
class BootstrapMemberTest {

    private static final List<String> NAMES = List.of("ada", "bob");
    private static final DiskId OLD_DISK = new DiskId(1, 1);
    private static final DiskId NEW_DISK = new DiskId(2, 2);
    private static final Endpoint INITIATORS_HOME = MembershipFixture.endpoint(1);
    private static final Duration SOON = Duration.ofMillis(300);

    private final MembershipFixture town = new MembershipFixture(1);
    private final String initiatorsName = nodeId("ada").compareTo(nodeId("bob")) < 0 ? "ada" : "bob";
    private final Resident member = town.settle(initiatorsName.equals("ada") ? "bob" : "ada", 2, NAMES, List.of());
    private final LossyNetwork.Plug coordinator = town.network
            .plug(new Contact(nodeId(initiatorsName), INITIATORS_HOME));
    private DiskId present = OLD_DISK;

    BootstrapMemberTest() {
        coordinator.on(Request.Hello.class, (hello, caller, reply) -> reply.accept(new Response.Welcome(
                new Introduction(initiatorsName, present, 1, INITIATORS_HOME, null, NodeState.JOINING, 0, "", 7,
                        false, new Announcement(NodeProfile.DEFAULT)))));
        coordinator.connect();
        member.start();
        town.loop.run(SOON);
    }

    @Test
    void reportsBlankOnlyAfterPersistingTheCoordinator() {
        List<Response> responses = call(propose(OLD_DISK, NAMES));
        member.crash();
        town.loop.run(SOON);
        assertThat(responses).isEmpty();

        member.start();
        town.loop.run(SOON);
        assertThat(ask(offer(OLD_DISK))).isInstanceOf(Response.Disagrees.class);
    }

    @Test
    void remembersTheCoordinatorOverACrash() {
        assertThat(ask(propose(OLD_DISK, NAMES)))
                .isEqualTo(new Response.Blank(member.local().disk(), BootstrapFlags.ALL));
        member.crash();
        member.start();
        town.loop.run(SOON);
        assertThat(ask(offer(OLD_DISK))).isEqualTo(new Response.AlreadyBootstrapped(bootstrapRecord(OLD_DISK)));
    }

    @Test
    void refusesAnOfferOfAnyButTheCoordinatorFollowedLast() {
        ask(propose(OLD_DISK, NAMES));
        loseTheDisk();
        assertThat(ask(offer(OLD_DISK))).isInstanceOf(Response.Disagrees.class);
        assertThat(member.bootstrapped).isEmpty();
        assertThat(ask(offer(NEW_DISK))).isEqualTo(new Response.AlreadyBootstrapped(bootstrapRecord(NEW_DISK)));
    }

    @Test
    void followsAnotherDiskOnlyWhenTheCoordinatorConfirmsIt() {
        ask(propose(OLD_DISK, NAMES));
        assertThat(ask(propose(NEW_DISK, NAMES))).isInstanceOf(Response.Disagrees.class);
        assertThat(ask(propose(NEW_DISK, NAMES))).isInstanceOf(Response.Disagrees.class);
        assertThat(ask(offer(OLD_DISK))).isEqualTo(new Response.AlreadyBootstrapped(bootstrapRecord(OLD_DISK)));
    }

    @Test
    void ignoresALateMessageFromTheOldDisk() {
        ask(propose(OLD_DISK, NAMES));
        loseTheDisk();
        assertThat(ask(propose(OLD_DISK, NAMES))).isInstanceOf(Response.Disagrees.class);
        assertThat(ask(offer(OLD_DISK))).isInstanceOf(Response.Disagrees.class);
    }

    @Test
    void ignoresALateMessageFromAnUnknownDisk() {
        present = NEW_DISK;
        assertThat(ask(propose(NEW_DISK, NAMES))).isInstanceOf(Response.Blank.class);
        assertThat(ask(propose(OLD_DISK, NAMES))).isInstanceOf(Response.Disagrees.class);
        assertThat(ask(propose(NEW_DISK, NAMES))).isInstanceOf(Response.Blank.class);
        assertThat(ask(offer(NEW_DISK))).isEqualTo(new Response.AlreadyBootstrapped(bootstrapRecord(NEW_DISK)));
    }

    @Test
    void keepsItsCoordinatorWhenTwoLiveNodesShareAName() {
        ask(propose(OLD_DISK, NAMES));
        loseTheDisk();
        present = OLD_DISK;
        ask(propose(OLD_DISK, NAMES));
        assertThat(ask(propose(OLD_DISK, NAMES))).isInstanceOf(Response.Disagrees.class);
        assertThat(ask(offer(NEW_DISK))).isEqualTo(new Response.AlreadyBootstrapped(bootstrapRecord(NEW_DISK)));
    }

    @Test
    void followsTheNewDiskWhenTheCoordinatorWasSilentAtFirst() {
        ask(propose(OLD_DISK, NAMES));
        coordinator.pull();
        call(propose(NEW_DISK, NAMES));
        town.loop.run(MembershipSettings.DEFAULT.callTimeout());
        coordinator.connect();
        loseTheDisk();
        assertThat(ask(offer(NEW_DISK))).isEqualTo(new Response.AlreadyBootstrapped(bootstrapRecord(NEW_DISK)));
    }

    private void loseTheDisk() {
        present = NEW_DISK;
        assertThat(ask(propose(NEW_DISK, NAMES))).isInstanceOf(Response.Disagrees.class);
        assertThat(ask(propose(NEW_DISK, NAMES)))
                .isEqualTo(new Response.Blank(member.local().disk(), BootstrapFlags.ALL));
    }

    @Test
    void refusesAnOfferThatNamesAnotherDiskOfItsOwn() {
        ask(propose(OLD_DISK, NAMES));
        BootstrapRecord wrong = new BootstrapRecord(
                List.of(new Member(nodeId(initiatorsName), OLD_DISK), new Member(member.local().id(), NEW_DISK)), 3,
                SlotSpace.DEFAULT);
        assertThat(ask(new Request.OfferBootstrapRecord(OLD_DISK, wrong))).isInstanceOf(Response.Disagrees.class);
        assertThat(member.bootstrapped).isEmpty();
    }

    @Test
    void rejectsAnotherMemberListOrCoordinator() {
        assertThat(ask(propose(OLD_DISK, List.of("ada", "bob", "cyd")))).isInstanceOf(Response.Disagrees.class);
        assertThat(member.membership().status().disagreement()).isPresent();
        LossyNetwork.Plug outsider = town.network.plug(new Contact(nodeId("zoe"), MembershipFixture.endpoint(9)));
        outsider.connect();
        assertThat(ask(outsider, propose(OLD_DISK, NAMES))).isInstanceOf(Response.Disagrees.class);
    }

    @Test
    void returnsItsRecordToEveryRequestAfterBootstrap() {
        ask(propose(OLD_DISK, NAMES));
        ask(offer(OLD_DISK));
        Response bootstrapped = new Response.AlreadyBootstrapped(bootstrapRecord(OLD_DISK));
        assertThat(ask(propose(NEW_DISK, NAMES))).isEqualTo(bootstrapped);
        assertThat(ask(offer(NEW_DISK))).isEqualTo(bootstrapped);
        assertThat(ask(new Request.AskBootstrapRecord())).isEqualTo(bootstrapped);
    }

    private Response ask(Request request) {
        return ask(coordinator, request);
    }

    private Response ask(LossyNetwork.Plug asker, Request request) {
        List<Response> responses = call(asker, request);
        town.loop.run(SOON);
        assertThat(responses).hasSize(1);
        return responses.getFirst();
    }

    private List<Response> call(Request request) {
        return call(coordinator, request);
    }

    private List<Response> call(LossyNetwork.Plug asker, Request request) {
        List<Response> responses = new ArrayList<>();
        Contact to = new Contact(member.local().id(), MembershipFixture.endpoint(2));
        asker.call(to, request, Duration.ofSeconds(1), result -> {
            if (result instanceof CallResult.Responded(Response response, Duration _)) {
                responses.add(response);
            }
        });
        town.loop.run(Duration.ofMillis(5));
        return responses;
    }

    private static Request propose(DiskId initiatorsDisk, List<String> names) {
        return new Request.ProposeBootstrap(initiatorsDisk, names, 3, SlotSpace.DEFAULT.bits());
    }

    private Request offer(DiskId initiatorsDisk) {
        return new Request.OfferBootstrapRecord(initiatorsDisk, bootstrapRecord(initiatorsDisk));
    }

    private BootstrapRecord bootstrapRecord(DiskId initiatorsDisk) {
        return new BootstrapRecord(
                List.of(new Member(nodeId(initiatorsName), initiatorsDisk), member.local().asMember()), 3,
                SlotSpace.DEFAULT);
    }

    private static Id nodeId(String name) {
        return Id.ofNode(MembershipFixture.CLUSTER, name);
    }
}
