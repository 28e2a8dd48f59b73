package io.kadmos.service.policy;

import org.jspecify.annotations.Nullable;

import io.kadmos.dht.record.Marks;
import io.kadmos.dht.register.Mutation;
import io.kadmos.service.api.Content;
import io.kadmos.service.policy.WriteRules.NewBytes;
import io.kadmos.service.policy.WriteRules.Present;
import io.kadmos.service.policy.WriteRules.Store;
import io.kadmos.service.store.ClientWrite;
import io.kadmos.service.value.Representation;

/** Gives a single write the marks and the expiry that its {@link WriteRules} decide. Stateless. */
final class DecidedWrites {

    private DecidedWrites() {}

    /**
     * Decides a put before it is sent.
     *
     * @throws io.kadmos.problem.Problem if it is refused
     */
    static ClientWrite put(WriteRules rules, ClientWrite write, @Nullable Present present) {
        Store store = rules.decideStore(requestedMarks(write), present);
        return write.with(write.options().with(store.expiry())).with(switch (write.change()) {
            case ClientWrite.Put(var body) -> new ClientWrite.Put(Representation.marked(body, store.marks()));
            case ClientWrite.Upload(Content(_, var encoding, long length, var bytes)) ->
                new ClientWrite.Upload(new Content(store.marks().stored(), encoding, length, bytes));
            case ClientWrite.Apply _, ClientWrite.Delete _ -> throw notAPut();
        });
    }

    /** The marks that a put asks for. */
    static Marks requestedMarks(ClientWrite write) {
        return Marks.parse(switch (write.change()) {
            case ClientWrite.Put(var body) -> body.contentType();
            case ClientWrite.Upload(var content) -> content.contentType();
            case ClientWrite.Apply _, ClientWrite.Delete _ -> throw notAPut();
        });
    }

    /** An update that is decided in each of its rounds, so that it needs no read. */
    static ClientWrite update(WriteRules rules, ClientWrite write, Mutation.Function function) {
        return write.with(write.options().withTimeToLive(rules.ttlOfNewValue()))
                .with(CheckedUpdate.of(function, (present, next) -> {
                    Representation after = Representation.of(next.body());
                    Store store = rules.decideStore(after.marks(),
                            present == null ? null : compared(Representation.of(present), after));
                    return new Mutation.Next.Value(Representation.marked(next.body(), store.marks()), next.changes(),
                            store.expiry());
                }));
    }

    private static Present compared(Representation before, Representation after) {
        return new Present(before.marks(), null, after.length() > before.length() ? NewBytes.LONGER : NewBytes.OTHER);
    }

    private static IllegalArgumentException notAPut() {
        return new IllegalArgumentException("the write must be a put");
    }
}
