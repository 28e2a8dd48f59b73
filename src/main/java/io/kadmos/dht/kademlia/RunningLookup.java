package io.kadmos.dht.kademlia;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.call.Call;
import io.kadmos.dht.id.Contact;
import io.kadmos.dht.id.Id;
import io.kadmos.dht.kademlia.LookupQuery.Reply;
import io.kadmos.dht.kademlia.LookupTrace.Asked;
import io.kadmos.dht.kademlia.LookupTrace.Outcome;
import io.kadmos.dht.message.Request;
import io.kadmos.dht.message.Response;
import io.kadmos.dht.rpc.CallResult;
import io.kadmos.dht.rpc.RpcTimeouts;
import io.kadmos.dht.runtime.EventLoop.Timer;

/** Drives one lookup: executes the steps that {@link Lookup} returns, and reports the results back to it. */
final class RunningLookup<F> {

    private final Lookup lookup;
    private final LookupQuery<F> query;
    private final Duration callTimeout;
    private final LookupDriver.Context context;
    private final LookupObserver observer;
    private final LookupTrace trace;
    private final BiConsumer<LookupResult, Optional<F>> done;
    private final Duration started;

    private @Nullable F finding;
    private boolean isDone;

    RunningLookup(
            Lookup lookup,
            LookupQuery<F> query,
            Duration callTimeout,
            LookupDriver.Context context,
            LookupObserver observer,
            LookupTrace trace,
            BiConsumer<LookupResult, Optional<F>> done) {
        this.lookup = lookup;
        this.query = query;
        this.callTimeout = callTimeout;
        this.context = context;
        this.observer = observer;
        this.trace = trace;
        this.done = done;
        this.started = context.loop().uptime();
    }

    /** Asks as many contacts as the lookup allows; ends when the lookup is over. */
    void advance() {
        while (!isDone) {
            switch (lookup.next()) {
                case LookupStep.Ask step -> ask(step);
                case LookupStep.Wait() -> {
                    return;
                }
                case LookupStep.Done(LookupResult result) -> {
                    isDone = true;
                    done.accept(result, Optional.ofNullable(finding));
                }
            }
        }
    }

    private void ask(LookupStep.Ask step) {
        Contact contact = step.contact();
        Duration asked = elapsed();
        Watch watch = new Watch(contact.id());
        boolean isAtTarget = step.point().equals(query.target());
        Request request = isAtTarget ? query.request() : new Request.FindNode(step.point());
        context.caller().call(contact, request, Call.within(callTimeout), result -> {
            watch.end();
            Optional<Reply<F>> reply = readReply(contact, result, isAtTarget ? query::read : RunningLookup::readNodes);
            Outcome outcome = outcome(result, reply);
            List<Contact> named = reply.map(Reply::named).orElse(List.of());
            trace.ended(new Asked(
                    step.hop(),
                    contact,
                    asked,
                    elapsed().minus(asked),
                    outcome,
                    named.stream().map(Contact::id).toList()));
            advance();
        });
    }

    private Optional<Reply<F>> readReply(
            Contact contact, CallResult result, Function<Response, Optional<Reply<F>>> reader) {
        Optional<Reply<F>> reply = switch (result) {
            case CallResult.Responded(Response response, Duration _) -> {
                observer.responded(contact);
                yield reader.apply(response);
            }
            case CallResult.TimedOut() -> {
                observer.silent(contact);
                yield Optional.empty();
            }
            case CallResult.Refused(String _) -> Optional.empty();
        };
        reply.ifPresentOrElse(useful -> use(contact, useful), () -> lookup.failed(contact.id()));
        return reply;
    }

    private static <F> Optional<Reply<F>> readNodes(Response response) {
        return response instanceof Response.Nodes(var closest)
                ? Optional.of(new Reply<>(closest, null))
                : Optional.empty();
    }

    private void use(Contact contact, Reply<F> reply) {
        observer.named(reply.named());
        lookup.responded(contact.id(), reply.named());
        F found = reply.finding();
        if (found != null) {
            finding = finding == null ? found : query.better(finding, found);
            lookup.found();
        }
    }

    private Duration elapsed() {
        return context.loop().uptime().minus(started);
    }

    private static Outcome outcome(CallResult result, Optional<?> reply) {
        if (reply.isPresent()) {
            return Outcome.ANSWERED;
        }
        return result instanceof CallResult.TimedOut ? Outcome.TIMED_OUT : Outcome.REFUSED;
    }

    /**
     * Reports to the lookup that a contact is overdue, and later that it is abandoned. The call itself continues,
     * because its result shows the observer whether the contact is alive.
     */
    private final class Watch {

        private final Id id;
        private Timer timer;

        private Watch(Id id) {
            this.id = id;
            RpcTimeouts waitLimit = context.waitLimit().apply(id);
            Duration rest = waitLimit.abandonAfter().minus(waitLimit.overdue());
            timer = context.loop().schedule(waitLimit.overdue(), () -> overdue(rest));
        }

        private void overdue(Duration rest) {
            timer = context.loop().schedule(rest, this::abandon);
            lookup.overdue(id);
            advance();
        }

        private void abandon() {
            lookup.abandoned(id);
            advance();
        }

        private void end() {
            timer.cancel();
        }
    }
}
