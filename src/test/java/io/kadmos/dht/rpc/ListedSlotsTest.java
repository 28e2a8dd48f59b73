package io.kadmos.dht.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.message.Response;
import io.kadmos.dht.message.RowDigest;
import io.kadmos.dht.record.Ballot;
import io.kadmos.dht.record.ClosedTimestamp;

class ListedSlotsTest {

    private static final Ballot BALLOT = new Ballot(1, 2, 3);

    private final List<Response> reported = new ArrayList<>();

    @Test
    void respondsOnceWithAllResultsInRequestOrder() {
        ListedSlots slots = new ListedSlots(2, reported::add);
        slots.responded(1, new Response.Busy());
        slots.responded(1, new Response.NotActive());
        assertThat(reported).isEmpty();
        slots.responded(0, new Response.NotActive());
        assertThat(reported).containsExactly(
                new Response.SlotsListed(List.of(new Response.NotActive(), new Response.Busy())));
    }

    @Test
    void leavesOutWhatDoesNotFitButNeverTheFirst() {
        List<RowDigest> rows = IntStream.range(0, Response.Rows.MAX_ROWS)
                .mapToObj(i -> new RowDigest(Key.of("k".repeat(500) + i), BALLOT)).toList();
        Response page = new Response.StateTransferPage(true, rows, List.of(), true, ClosedTimestamp.NONE);
        ListedSlots slots = new ListedSlots(5, reported::add);
        IntStream.range(0, 5).forEach(request -> slots.responded(request, page));
        assertThat(reported).containsExactly(new Response.SlotsListed(List.of(page)));
    }
}
