package io.kadmos.dht.slot;

import static io.kadmos.dht.slot.PlayedCluster.SLOT;
import static io.kadmos.dht.slot.PlayedCluster.TICK;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import io.kadmos.dht.id.Contact;
import io.kadmos.dht.id.Id;
import io.kadmos.dht.membership.Membership;
import io.kadmos.dht.message.Request.FindSlot;
import io.kadmos.dht.message.Response;
import io.kadmos.dht.record.BootstrapRecord;
import io.kadmos.dht.record.Configuration;
import io.kadmos.dht.record.ConfigurationTransition;
import io.kadmos.dht.record.Member;
import io.kadmos.dht.record.Slot;
import io.kadmos.dht.slot.transfer.LoneReplica;

class SlotLocatorTest {

    private final PlayedCluster cluster = new PlayedCluster();
    private final LoneReplica others = new LoneReplica(_ -> new Response.Busy());

    private final List<Id> askedForConfigurations = new ArrayList<>();

    @BeforeEach
    void form() {
        others.context.table().adopt(new BootstrapRecord(List.of(cluster.second), 1, cluster.context.table().space()));
    }

    @Test
    void everyLookupBringsTheTransitionThatOtherNodesKnow() {
        cluster.successors.forEach(member -> locatorOf(member).register(cluster.village.server(member)));
        SlotLocator locator = locator(cluster.context, cluster.membership);
        for (int epoch = 2; epoch <= 3; epoch++) {
            ConfigurationTransition next = new ConfigurationTransition(cluster.state(SLOT).current(),
                    new Configuration(epoch, cluster.present));
            others.context.table().learn(SLOT, next);
            locator.lookUpMembers(SLOT);
            cluster.pass(TICK);
            assertThat(cluster.state(SLOT).transition()).isEqualTo(next);
        }
    }

    @Test
    void fetchesOtherConfigurationsOnlyAfterALookupHasFoundANewerOne() {
        cluster.successors.forEach(member -> locatorOf(member).register(cluster.village.server(member)));
        SlotLocator locator = locator(cluster.context, cluster.membership);
        others.context.table().learn(SLOT,
                new ConfigurationTransition(cluster.state(SLOT).current(), new Configuration(2, cluster.present)));

        for (int lookup = 0; lookup < 2; lookup++) {
            locator.lookUpMembers(SLOT);
            cluster.pass(TICK);
            assertThat(askedForConfigurations).hasSize(1);
        }
    }

    @Test
    void aNodeNamesOthersToAskOnlyForASlotThatExists() {
        assertThat(find(SLOT).closest()).extracting(Contact::id).contains(cluster.third.node());
        assertThat(find(new Slot(256))).isEqualTo(new Response.SlotFound(null, List.of()));
    }

    private Response.SlotFound find(Slot slot) {
        List<Response> responses = new ArrayList<>();
        others.ask(locatorOf(cluster.second)::register, new FindSlot(slot), responses::add);
        return (Response.SlotFound) responses.getFirst();
    }

    private SlotLocator locatorOf(Member member) {
        return locator(others.context, cluster.village.membership(member));
    }

    private SlotLocator locator(SlotContext context, Membership membership) {
        return new SlotLocator(context, membership,
                new ConfigurationGossip(context, List::of, (to, _, _, _) -> askedForConfigurations.add(to.id())));
    }
}
