package io.kadmos.dht.membership;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

import io.kadmos.dht.id.Contact;
import io.kadmos.dht.id.Endpoint;
import io.kadmos.dht.id.Id;
import io.kadmos.dht.message.Request;
import io.kadmos.dht.message.Response;
import io.kadmos.dht.rpc.CallResult;
import io.kadmos.dht.rpc.RequestHandler;
import io.kadmos.dht.runtime.FakeLoop;

/** Carries RPCs between the nodes of one test. Requests and responses are delayed, and may be lost. */
final class LossyNetwork {

    static final int MAX_MESSAGE_BYTES = 1_000;

    private final FakeLoop loop;
    private final RandomGenerator random;
    private final Map<Endpoint, Plug> plugs = new HashMap<>();
    private double loss;
    private final Set<Endpoint> narrow = new HashSet<>();
    private final Set<Endpoint> cutOff = new HashSet<>();
    private BiPredicate<Endpoint, Request> isLost = (_, _) -> false;
    private Duration maxDelay = Duration.ofMillis(5);

    LossyNetwork(FakeLoop loop, RandomGenerator random) {
        this.loop = loop;
        this.random = random;
    }

    void lose(double share) {
        loss = share;
    }

    /** Drops the requests that match a predicate on destination and request. */
    void lose(BiPredicate<Endpoint, Request> requests) {
        isLost = requests;
    }

    void delayUpTo(Duration longest) {
        maxDelay = longest;
    }

    /** Starts or stops dropping the largest messages to and from an endpoint. */
    void narrow(Endpoint endpoint, boolean isNarrow) {
        if (isNarrow) {
            narrow.add(endpoint);
        } else {
            narrow.remove(endpoint);
        }
    }

    /** Starts or stops dropping all messages to and from an endpoint. */
    void cutOff(Endpoint endpoint, boolean isCutOff) {
        if (isCutOff) {
            cutOff.add(endpoint);
        } else {
            cutOff.remove(endpoint);
        }
    }

    Plug plug(Contact context) {
        return new Plug(context);
    }

    private void deliver(Runnable arrival) {
        if (random.nextDouble() >= loss) {
            loop.schedule(Duration.ofNanos(1 + random.nextLong(maxDelay.toNanos())), arrival);
        }
    }

    private boolean passes(Request request, Contact from, Contact to) {
        return isNeither(cutOff, from, to) && !isLost.test(to.endpoint(), request)
                && (!(request instanceof Request.ProbePath) || isNeither(narrow, from, to));
    }

    private static boolean isNeither(Set<Endpoint> among, Contact from, Contact to) {
        return !among.contains(from.endpoint()) && !among.contains(to.endpoint());
    }

    /** The connection of one node to the network. */
    final class Plug {
        private final Contact context;
        private final Map<Class<?>, RequestHandler<?>> handlers = new HashMap<>();

        private Plug(Contact context) {
            this.context = context;
        }

        void connect() {
            plugs.put(context.endpoint(), this);
        }

        /** Makes this node reachable at a second endpoint. The node still sends from its first endpoint. */
        void connectAlsoAt(Endpoint endpoint) {
            plugs.put(endpoint, this);
        }

        void pull() {
            plugs.remove(context.endpoint(), this);
        }

        <R extends Request> void on(Class<R> type, RequestHandler<? super R> handler) {
            handlers.put(type, handler);
        }

        void call(Contact to, Request request, Duration timeout, Consumer<CallResult> done) {
            Call call = new Call(this, loop.uptime(), done);
            loop.schedule(timeout, () -> call.end(new CallResult.TimedOut()));
            deliver(() -> {
                Plug there = plugs.get(to.endpoint());
                if (there != null && passes(request, context, to)
                        && (to.id().equals(Id.ZERO) || to.id().equals(there.context.id()))) {
                    there.handle(request, context, response -> deliver(
                            () -> call.end(new CallResult.Responded(response, loop.uptime().minus(call.began)))));
                }
            });
        }

        @SuppressWarnings("unchecked")
        private void handle(Request request, Contact caller, Consumer<Response> reply) {
            RequestHandler<?> handler = handlers.get(request.getClass());
            if (handler == null) {
                throw new AssertionError("no handler answers " + request);
            }
            ((RequestHandler<Request>) handler).handle(request, caller, reply);
        }

        private boolean isPlugged() {
            return plugs.get(context.endpoint()) == this;
        }
    }

    /** One call. It completes at most once, and only while the caller is still running. */
    private static final class Call {
        private final Plug caller;
        private final Duration began;
        private final Consumer<CallResult> done;
        private boolean isEnded;

        private Call(Plug caller, Duration began, Consumer<CallResult> done) {
            this.caller = caller;
            this.began = began;
            this.done = done;
        }

        private void end(CallResult result) {
            if (!isEnded && caller.isPlugged()) {
                isEnded = true;
                done.accept(result instanceof CallResult.Responded(Response.Busy(), Duration _)
                        ? new CallResult.Refused("busy")
                        : result);
            }
        }
    }
}
