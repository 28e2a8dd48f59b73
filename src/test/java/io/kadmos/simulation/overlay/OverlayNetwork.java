package io.kadmos.simulation.overlay;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.channel.RoundTripEstimator;
import io.kadmos.dht.id.Contact;
import io.kadmos.dht.id.Endpoint;
import io.kadmos.dht.id.Id;
import io.kadmos.dht.message.Request;
import io.kadmos.dht.message.Response;
import io.kadmos.dht.rpc.CallResult;
import io.kadmos.dht.rpc.RequestHandler;
import io.kadmos.dht.rpc.RoundTrips;
import io.kadmos.dht.rpc.RpcTimeouts;
import io.kadmos.simulation.runtime.NetworkConditions;
import io.kadmos.simulation.runtime.Scheduler;
import io.kadmos.simulation.runtime.SimulatedLoop;

/**
 * Simulates RPCs between thousands of nodes. Messages are never encoded or encrypted, which makes that scale possible.
 * Requests are retransmitted when the real client would retransmit them, using the real RTT estimators.
 */
final class OverlayNetwork {

    private static final int MAX_SENDS = 4;

    private final Scheduler scheduler;
    private final RandomGenerator random;
    private final NetworkConditions conditions;
    private final Map<Endpoint, Plug> plugs = new HashMap<>();
    /** Endpoints that neither send nor receive. Used only for membership tests, never iterated. */
    private final Set<Endpoint> silent = new HashSet<>();

    OverlayNetwork(Scheduler scheduler, RandomGenerator random, NetworkConditions conditions) {
        this.scheduler = scheduler;
        this.random = random;
        this.conditions = conditions;
    }

    /** Connects a node. */
    Plug connect(Contact owner, SimulatedLoop loop) {
        Plug plug = new Plug(owner, loop);
        plugs.put(owner.endpoint(), plug);
        return plug;
    }

    void silence(Endpoint endpoint) {
        silent.add(endpoint);
    }

    void endSilence() {
        silent.clear();
    }

    private void carry(Endpoint from, Endpoint to, Consumer<Plug> arrival) {
        if (silent.contains(from) || silent.contains(to)) {
            return;
        }
        scheduler.after(conditions.delayNanos(random), () -> {
            Plug receiver = plugs.get(to);
            if (receiver != null && !receiver.loop.isDead()) {
                arrival.accept(receiver);
            }
        });
    }

    /** A node's connection to the network. */
    final class Plug {

        private final Contact owner;
        private final SimulatedLoop loop;
        private final RoundTrips roundTrips = new RoundTrips();
        private final Map<Class<?>, RequestHandler<?>> handlers = new HashMap<>();

        private Plug(Contact owner, SimulatedLoop loop) {
            this.owner = owner;
            this.loop = loop;
        }

        <R extends Request> void on(Class<R> type, RequestHandler<? super R> handler) {
            handlers.put(type, handler);
        }

        void call(Contact to, Request request, Duration timeout, Consumer<CallResult> done) {
            new Call(this, to, request, timeout, done).send();
        }

        RpcTimeouts waitLimit(Id peer) {
            return roundTrips.waitLimit(peer);
        }

        void pull() {
            plugs.remove(owner.endpoint(), this);
        }

        @SuppressWarnings("unchecked")
        private void handle(Request request, Contact caller, Consumer<Response> reply) {
            RequestHandler<?> handler = handlers.get(request.getClass());
            if (handler == null) {
                throw new AssertionError("no answer is written for " + request);
            }
            ((RequestHandler<Request>) handler).handle(request, caller, reply);
        }
    }

    /** One pending request. */
    private final class Call {

        private final Plug caller;
        private final Contact to;
        private final Request request;
        private final Consumer<CallResult> done;
        private final RoundTripEstimator roundTrip;
        private final long sinceNanos;
        private final long deadlineNanos;
        private long timeoutNanos;
        private int sends;
        private boolean isEnded;
        private Scheduler.@Nullable Event next;

        private Call(Plug caller, Contact to, Request request, Duration timeout, Consumer<CallResult> done) {
            this.caller = caller;
            this.to = to;
            this.request = request;
            this.done = done;
            roundTrip = caller.roundTrips.of(to.id());
            sinceNanos = scheduler.nowNanos();
            deadlineNanos = sinceNanos + timeout.toNanos();
        }

        private void send() {
            sends++;
            carry(caller.owner.endpoint(), to.endpoint(), receiver -> {
                if (to.id().equals(Id.ZERO) || to.id().equals(receiver.owner.id())) {
                    receiver.handle(request, caller.owner, response -> carry(to.endpoint(), caller.owner.endpoint(),
                            _ -> responded(response)));
                }
            });
            timeoutNanos = Math.min(Math.max(2 * timeoutNanos, roundTrip.timeoutNanos()),
                    RoundTripEstimator.CAP_NANOS);
            lookAgainAfter(timeoutNanos);
        }

        private void lookAgainAfter(long nanos) {
            next = scheduler.after(Math.min(nanos, deadlineNanos - scheduler.nowNanos()), this::overdue);
        }

        private void overdue() {
            if (scheduler.nowNanos() >= deadlineNanos) {
                end(new CallResult.TimedOut());
            } else if (sends >= MAX_SENDS) {
                lookAgainAfter(deadlineNanos - scheduler.nowNanos());
            } else {
                roundTrip.backOff(timeoutNanos);
                send();
            }
        }

        private void responded(Response response) {
            Duration elapsed = Duration.ofNanos(scheduler.nowNanos() - sinceNanos);
            if (!isEnded && sends == 1) {
                caller.roundTrips.responded(to.id(), elapsed.toNanos());
            }
            end(response instanceof Response.Busy
                    ? new CallResult.Refused("busy")
                    : new CallResult.Responded(response, elapsed));
        }

        private void end(CallResult result) {
            if (next != null) {
                next.cancel();
            }
            if (!isEnded && !caller.loop.isDead()) {
                isEnded = true;
                done.accept(result);
            }
        }
    }
}
