package io.kadmos.dht.slot.transfer;

import static io.kadmos.dht.register.ThreeReplicaFixture.SLOT;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.message.Request.CompareSegments;
import io.kadmos.dht.message.Request.ListSegments;
import io.kadmos.dht.message.Request.ListStateTransfer;
import io.kadmos.dht.message.Response;
import io.kadmos.dht.record.Configuration;
import io.kadmos.dht.record.ConfigurationTransition;
import io.kadmos.dht.record.Segments;
import io.kadmos.dht.record.SlotTransition;
import io.kadmos.dht.register.ThreeReplicaFixture;

class SegmentComparisonTest {

    private final LargeSlotRenewal slot = new LargeSlotRenewal(1);
    private final ThreeReplicaFixture trio = slot.trio;

    @ParameterizedTest
    @ValueSource(ints = {10, 500})
    void listsOnlyTheSegmentsOfMissedWrites(int missed) {
        slot.listWhileWriting(trio.members);
        slot.missWrites(missed);

        assertThat(slot.renew(trio.members)).isTrue();

        assertThat(slot.allHoldWhatWasChosen()).isTrue();
        assertThat(trio.first.asked).noneMatch(request -> request instanceof ListStateTransfer list && list.isLong());
        assertThat(segmentListings()).isNotEmpty().allMatch(list -> list.segments().bits().cardinality() <= missed);
    }

    @Test
    void aLateMemberErasesWhatTheActiveOnesLack() {
        slot.listWhileWriting(trio.members);
        slot.missWrites(10);
        assertThat(slot.renew(List.of(trio.first, trio.second))).isTrue();
        Key straggler = slot.keys.reversed().stream().filter(key -> trio.first.held(key).isEmpty()).findFirst()
                .orElseThrow();
        trio.third.hold(straggler, trio.value(1));
        trio.first.asked.clear();

        assertThat(slot.renew(List.of(trio.third))).isTrue();

        assertThat(slot.allHoldWhatWasChosen()).isTrue();
        assertThat(segmentListings()).isNotEmpty();
    }

    @Test
    void listsEverythingWhenTheOtherMembersCannotCompare() {
        slot.listWhileWriting(List.of(trio.first));
        trio.second.refused.addAll(List.of(CompareSegments.class, ListSegments.class));
        trio.third.refused.addAll(trio.second.refused);
        slot.missWrites(10);

        assertThat(slot.renew(trio.members)).isTrue();

        assertThat(slot.allHoldWhatWasChosen()).isTrue();
        assertThat(segmentListings()).isEmpty();
    }

    @Test
    void aComparisonSealsTheSource() {
        slot.listWhileWriting(List.of(trio.first));
        Configuration first = trio.first.context.table().configuration(SLOT).orElseThrow();
        ConfigurationTransition next = new ConfigurationTransition(first, new Configuration(2, first.members()));

        assertThat(trio.first.ask(new CompareSegments(new SlotTransition(SLOT, next), List.of())))
                .containsExactly(new Response.DifferingSegments(false, Segments.ALL));
        assertThat(trio.first.context.table().refusal(ThreeReplicaFixture.FIRST_EPOCH)).isPresent();
    }

    private Stream<ListSegments> segmentListings() {
        return trio.first.asked.stream().filter(ListSegments.class::isInstance).map(ListSegments.class::cast);
    }
}
