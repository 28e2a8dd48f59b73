package io.kadmos.dht.slot.recovery;

import java.util.List;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import io.kadmos.dht.message.Request;
import io.kadmos.dht.message.Request.ForceRemoveDisks;
import io.kadmos.dht.message.Request.SurveySlots;
import io.kadmos.dht.message.Response;
import io.kadmos.dht.message.SlotSurvey;
import io.kadmos.dht.record.Member;
import io.kadmos.dht.record.Slot;
import io.kadmos.dht.record.SlotState;
import io.kadmos.dht.rpc.HandlerRegistry;
import io.kadmos.dht.slot.SlotTable;
import io.kadmos.dht.storage.PeerWriteWatermarks;

/**
 * Handles the requests of a {@link Recovery} on another node. It reports this node's slot states, and durably
 * force-removes disks (protocol.md V1, V5, B7). A node whose own disk is untrusted rejects the survey. Event loop only.
 */
public final class RecoveryServer {

    private static final Logger LOG = LoggerFactory.getLogger(RecoveryServer.class);

    private final SlotTable table;
    private final PeerWriteWatermarks watermarks;

    public RecoveryServer(SlotTable table, PeerWriteWatermarks watermarks) {
        this.table = table;
        this.watermarks = watermarks;
    }

    /** Registers the request handlers. */
    public void register(HandlerRegistry server) {
        server.on(SurveySlots.class, (request, caller, reply) -> reply.accept(survey(request.first())));
        server.on(ForceRemoveDisks.class, (request, caller, reply) -> {
            List<Member> others = request.lost().stream().filter(member -> !member.equals(table.self())).toList();
            others.forEach(member -> LOG.warn("an operator force-removed a disk: node={} disk={}",
                    member.node().shortHex(), member.disk().hex()));
            watermarks.forceRemove(others, () -> reply.accept(new Response.DisksForceRemoved()));
        });
    }

    private Response survey(Slot first) {
        if (table.trust().isContradicted()) {
            return new Response.Disagrees("its disk was rolled back, or a copy of it is in use,"
                    + " so it is not trusted; start that node from its original disk; only if the originals of a"
                    + " majority are gone, follow docs/recovery.md#restoring-volume-snapshots, which can lose"
                    + " acknowledged writes: copy the volumes, stop the rolled-back nodes, read the preview,"
                    + " and recover");
        }
        List<SlotSurvey> known = IntStream.range(first.index(), first.index() + Request.MAX_BATCH)
                .filter(index -> index < table.space().count()).mapToObj(Slot::new)
                .flatMap(slot -> table.state(slot).map(state -> survey(slot, state)).stream()).toList();
        return new Response.Surveyed(known);
    }

    private static SlotSurvey survey(Slot slot, SlotState state) {
        return new SlotSurvey(slot, state.transition(), state.replica(), state.replicaEpoch());
    }
}
