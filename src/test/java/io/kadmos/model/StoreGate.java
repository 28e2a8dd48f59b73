package io.kadmos.model;

import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.withSettings;

import java.lang.reflect.InvocationTargetException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.mockito.invocation.InvocationOnMock;
import org.mockito.stubbing.Answer;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.node.BackupSnapshot;
import io.kadmos.dht.node.Node;
import io.kadmos.dht.node.UploadHandle;
import io.kadmos.dht.record.KeyRanges;
import io.kadmos.dht.register.LastWrite;
import io.kadmos.dht.register.Mutation;
import io.kadmos.dht.register.NotApplied;

/** Stands between the service layer and the node, and passes each read, listing and write on as a {@link Call}. */
final class StoreGate {

    /** The request for which a thread works, which the threads that it starts inherit. */
    static final InheritableThreadLocal<Exchange> OWNER = new InheritableThreadLocal<>();

    /** The node writes these keys whenever it likes. {@code RevertModelIT} tests them. */
    private static final String HISTORY_GAPS = "\0h";
    private static final List<String> READS = List.of("get", "getFromCache", "getLocked");

    private final Function<CompletableFuture<?>, Object> await;
    private volatile Consumer<Call> receiver = call -> call.result().complete(call.run().get());

    /**
     * A call that has not reached the node yet.
     *
     * @param owner null for the node's own work
     * @param written the keys that the call writes
     */
    record Call(Exchange owner, List<String> written, boolean isDelete, Supplier<Object> run,
            CompletableFuture<Object> result) {}

    StoreGate(Function<CompletableFuture<?>, Object> await) {
        this.await = await;
    }

    void passCallsTo(Consumer<Call> next) {
        receiver = next;
    }

    Node around(Node real) {
        return proxy(Node.class, invocation -> {
            String name = invocation.getMethod().getName();
            if (invocation.getArguments().length > 0 && invocation.getArgument(0) instanceof Key key
                    && key.text().startsWith(HISTORY_GAPS)) {
                return invoke(real, invocation);
            }
            if (name.equals("write")) {
                Key key = invocation.getArgument(0);
                return hold(real, invocation, key.isInternal() ? List.of() : List.of(key.text()),
                        invocation.<Mutation>getArgument(1).effect() instanceof Mutation.Effect.Delete);
            }
            if (isReadOfHistory(name)) {
                return hold(real, invocation, List.of(), false).thenApply(
                        result -> result instanceof NotApplied fault ? new LastWrite.Lookup(fault, null) : result);
            }
            if (READS.contains(name) || name.equals("listSnapshot")
                    || (name.equals("list") && invocation.getArgument(0) instanceof KeyRanges)) {
                return hold(real, invocation, List.of(), false);
            }
            if (name.equals("snapshot")) {
                return hold(real, invocation, List.of(), false).thenApply(taken -> taken instanceof Optional<?> found
                        ? found.map(snapshot -> around((BackupSnapshot) snapshot))
                        : Optional.empty());
            }
            if (name.equals("transact")) {
                return new GatedTransaction(await, call -> receiver.accept(call), invocation.getArgument(1))
                        .start(review -> real.transact(invocation.getArgument(0), review, invocation.getArgument(2)));
            }
            Object result = invoke(real, invocation);
            return result instanceof UploadHandle upload ? around(upload, invocation.getArgument(0)) : result;
        });
    }

    /** The same call is also the check of a guard, which belongs to the commit that follows it. */
    private static boolean isReadOfHistory(String method) {
        return method.equals("findLastWrite") && StackWalker.getInstance()
                .walk(frames -> frames.anyMatch(frame -> frame.getMethodName().equals("readTraced")));
    }

    private BackupSnapshot around(BackupSnapshot real) {
        return proxy(BackupSnapshot.class,
                invocation -> List.of("list", "get").contains(invocation.getMethod().getName())
                        ? hold(real, invocation, List.of(), false)
                        : invoke(real, invocation));
    }

    private UploadHandle around(UploadHandle real, Key key) {
        return proxy(UploadHandle.class, invocation -> invocation.getMethod().getName().equals("commit")
                ? hold(real, invocation, List.of(key.text()), false)
                : invoke(real, invocation));
    }

    private CompletableFuture<Object> hold(Object real, InvocationOnMock invocation, List<String> written,
            boolean isDelete) {
        Call call = new Call(OWNER.get(), written, isDelete,
                () -> await.apply((CompletableFuture<?>) invoke(real, invocation)), new CompletableFuture<>());
        receiver.accept(call);
        return call.result();
    }

    private static <T> T proxy(Class<T> type, Answer<Object> answer) {
        return mock(type, withSettings().stubOnly().defaultAnswer(answer));
    }

    private static Object invoke(Object real, InvocationOnMock invocation) {
        try {
            return invocation.getMethod().invoke(real, invocation.getArguments());
        } catch (IllegalAccessException | InvocationTargetException e) {
            throw new IllegalStateException(e);
        }
    }
}
