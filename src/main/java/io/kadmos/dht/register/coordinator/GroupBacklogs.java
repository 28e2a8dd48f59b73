package io.kadmos.dht.register.coordinator;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;

import io.kadmos.dht.call.Call;
import io.kadmos.dht.message.Request;
import io.kadmos.dht.record.Member;
import io.kadmos.dht.register.coordinator.round.GatewayContext;
import io.kadmos.dht.register.coordinator.write.GroupCalls;
import io.kadmos.dht.rpc.CallResult;

/**
 * The calls of the groups of batches, and how far each member is behind with them (protocol.md R28).
 *
 * <p>
 * Such a group ends with its quorums, so that a far or frozen member does not delay it. The next group waits only while
 * a member has a full backlog and still works it off. A stalled member gets no requests beyond its backlog, because
 * they would fill its memory and the gateway's. Event loop only.
 */
final class GroupBacklogs implements GroupCalls {

    /** More than the 128 calls of single writes at which a member counts as busy can carry. */
    private static final int MAX_BYTES = 3 << 19;
    /** The memory of a request in addition to its value. */
    private static final int REQUEST_BYTES = 512;
    private static final Duration STALLED_AFTER = Duration.ofSeconds(1);
    private static final CallResult SKIPPED = new CallResult.Refused("the node has not responded to earlier groups");

    private final GatewayContext gateway;
    /** The members that have open calls, or whose latest calls have failed. */
    private final Map<Member, Backlog> backlogs = new HashMap<>();

    private static final class Backlog {

        private int bytes;
        /** The uptime since which the member has accepted no group. It outlasts calls that time out. */
        private Duration since;

        Backlog(Duration since) {
            this.since = since;
        }
    }

    GroupBacklogs(GatewayContext gateway) {
        this.gateway = gateway;
    }

    /** Whether a member works, but is so far behind that it would soon miss writes. */
    boolean hasBusyMember() {
        return backlogs.entrySet().stream()
                .anyMatch(each -> each.getValue().bytes >= MAX_BYTES && !isFailing(each.getKey(), Duration.ZERO));
    }

    @Override
    public void ask(Member member, Request request, Call call, Consumer<CallResult> done) {
        Backlog backlog = backlogs.computeIfAbsent(member, _ -> new Backlog(gateway.loop().uptime()));
        if (backlog.bytes >= MAX_BYTES && isFailing(member, Duration.ZERO)) {
            gateway.loop().execute(() -> done.accept(SKIPPED));
            return;
        }
        int bytes = bytes(request);
        backlog.bytes += bytes;
        gateway.members().ask(member, request, call, result -> {
            backlog.bytes -= bytes;
            if (result instanceof CallResult.Responded && request instanceof Request.AcceptAll) {
                backlog.since = gateway.loop().uptime();
            }
            if (result instanceof CallResult.Responded && backlog.bytes == 0 && !isStalled(backlog)) {
                backlogs.remove(member);
            }
            done.accept(result);
        });
    }

    private static int bytes(Request request) {
        return request instanceof Request.AcceptAll(var accepts, _)
                ? accepts.stream().mapToInt(accept -> REQUEST_BYTES + accept.record().body().value().length()).sum()
                : REQUEST_BYTES * ((Request.PrepareAll) request).requests().size();
    }

    @Override
    public boolean isFailing(Member member, Duration waited) {
        Backlog backlog = backlogs.get(member);
        return (backlog != null && isStalled(backlog)) || gateway.members().isFailing(member, Duration.ZERO);
    }

    private boolean isStalled(Backlog backlog) {
        return gateway.loop().uptime().minus(backlog.since).compareTo(STALLED_AFTER) >= 0;
    }

    @Override
    public boolean isOfImport() {
        return false;
    }
}
