package io.kadmos.model;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.kadmos.model.PolicyFile.Mode;
import io.kadmos.model.PolicyFile.Policy;
import io.kadmos.model.Request.Condition;
import io.kadmos.model.Request.Kind;
import io.kadmos.model.Request.Options;
import io.kadmos.model.Request.Text;
import io.kadmos.model.Step.Fault;

/**
 * Turns a seed into steps. Few names make requests meet. Each seed uses a random part of the methods, sizes and
 * faults, so that rare combinations are frequent in some runs (swarm testing), and a request often repeats or varies
 * an earlier one. The generator knows nothing about particular faults.
 */
final class Generator {

    /** The size above which a value is stored in chunks. */
    static final int SMALL = 1 << 20;
    static final List<String> TOKENS = List.of("one", "two");

    private static final int STEPS = 30;
    private static final int STORED_CHANGES = 6;
    private static final int MAX_KEY = 500;
    private static final List<String> TOPS = List.of("a/", "b/", "c/", "d/");

    private final SplittableRandom random;
    /** Apart from the other choices, so that they keep their meaning, which the mutants rely on. */
    private final SplittableRandom labels;
    /** Turns half of the renewals into guarded transactions, and leaves the other steps of a seed unchanged. */
    private final SplittableRandom ofGuards;
    private final SplittableRandom ofBounds;
    private final List<Kind> kinds = new ArrayList<>();
    private final List<Integer> sizes;
    private final List<String> names;
    private final List<Fault> faults;
    private final List<Request> earlier = new ArrayList<>();
    private final NavigableSet<String> keys = new TreeSet<>();
    private final double ofDav;
    private final double ofOptions;
    private final double ofTokens;
    private final double ofFaults;
    private final double ofInterleaving;
    private final double ofPolicies;
    private final boolean hasMirror;
    private int counter;
    /** Whether the latest request is to meet a fault, to which a client is likely to react. */
    private boolean hasFailed;

    Generator(long seed) {
        random = new SplittableRandom(seed);
        labels = new SplittableRandom(~seed);
        ofBounds = new SplittableRandom(Long.reverseBytes(seed));
        ofGuards = new SplittableRandom(Long.reverse(seed));
        EnumSet.range(Kind.GET, Kind.IMPORT).stream().filter(_ -> chance(0.12)).forEach(kinds::add);
        List<Kind> writes = List.of(Kind.PUT, Kind.MOVE, Kind.MOVE, Kind.COPY, Kind.LOCK, Kind.APPEND, Kind.DELETE);
        IntStream.range(0, 1 + random.nextInt(3)).mapToObj(_ -> pick(writes))
                .forEach(kind -> kinds.addAll(Collections.nCopies(3, kind)));
        kinds.add(Kind.PUT);
        int large = chance(0.1) ? SMALL + 50_000 : 0;
        sizes = List.of(0, pick(List.of(0, 300, 1_500)), pick(List.of(0, 300, 300, 1_500, 150_000, 300_000)), large);
        names = chance(0.15) ? List.of("x", "y", "k".repeat(490)) : List.of("x", "y", "z");
        faults = Stream.of(Fault.STOP, Fault.STOP, Fault.DISK_FULL, Fault.DISK_FULL,
                chance(0.3) ? Fault.NO_QUORUM : Fault.STOP, chance(0.3) ? Fault.UNKNOWN : Fault.STOP).toList();
        ofDav = pick(List.of(0.0, 0.5, 1.0, 1.0));
        ofOptions = pick(List.of(0.0, 0.1, 0.3));
        ofTokens = pick(List.of(0.0, 0.0, 0.5));
        ofFaults = pick(List.of(0.0, 0.1, 0.5));
        ofInterleaving = pick(List.of(0.0, 0.1, 0.5));
        ofPolicies = pick(List.of(0.0, 0.05, 0.2));
        hasMirror = Math.floorMod(seed, 5) < 2;
        if (hasMirror) { // the other seeds keep their meaning, which the mutants rely on
            kinds.addAll(pick(List.of(List.of(Kind.KEEP, Kind.KEEP, Kind.KEEP, Kind.VALUES),
                    List.of(Kind.TRANSACTION, Kind.TRANSACTION, Kind.TRANSACTION, Kind.TRANSACTION),
                    List.of(Kind.LEASE, Kind.LEASE, Kind.LEASE, Kind.RENEW, Kind.RENEW, Kind.RELEASE, Kind.KEEP))));
        }
    }

    List<Step> steps() {
        List<Step> steps = new ArrayList<>(List.of(new Step.SetTokens(tokens())));
        if (chance(0.7)) {
            steps.add(new Step.SetPolicies(policies()));
        }
        while (steps.size() < STEPS) {
            if (keys.size() < 3) {
                steps.add(new Step.Send(noted(batch(2 + random.nextInt(8), List.of(Kind.PUT), Options.NONE))));
            }
            steps.add(chance(ofInterleaving) ? interleaved(request()) : step());
        }
        // These come last, so that the earlier steps keep their meaning, which the mutants rely on.
        for (int left = ofTokens > 0 || chance(0.2) ? STORED_CHANGES : 0; left > 0; left--) {
            if (left == STORED_CHANGES && chance(0.7)) {
                steps.add(new Step.SetTokens(Tokens.NONE));
            }
            steps.add(chance(ofInterleaving)
                    ? new Step.Interleave(send(request()), random.nextInt(3), storedChange(), 0)
                    : storedChange());
            steps.addAll(List.of(chance(0.3) ? fileChange() : step(), step()));
        }
        if (kinds.stream().anyMatch(Kind::isLock)) {
            steps.addAll(waitsFor(request(Kind.LEASE).key()));
        }
        steps.addAll(repetition());
        steps.add(new Step.Interleave(send(request(Kind.SNAPSHOT)), random.nextInt(2),
                chance(0.7) ? send(transaction()) : fileChange(), random.nextLong()));
        steps.add(new Step.Interleave(send(transaction()), random.nextInt(2), send(request(Kind.SNAPSHOT)), 0));
        steps.addAll(Mistakes.about(name(), text(pick(sizes)), pick(List.of(Kind.COPY, Kind.MOVE))));
        steps.add(new Step.Send(request(pick(Mistakes.UNCONFIRMED)), Fault.UNKNOWN, -1));
        steps.addAll(Mistakes.reusedKeys(name()));
        return steps;
    }

    /** A request with an idempotency key, writes of the keys that it names, and the same request again. */
    private List<Step> repetition() {
        Kind kind = pick(List.of(Kind.MOVE, Kind.MOVE, Kind.COPY, Kind.DELETE, Kind.MKCOL, Kind.UNLOCK, Kind.PUT));
        String file = name(false, true);
        boolean isDav = kind != Kind.UNLOCK && kind != Kind.PUT;
        String key = isDav && (kind == Kind.MOVE || chance(0.8)) ? file.substring(0, file.indexOf('/') + 1) : file;
        Text body = new Text("one", 0);
        Request request = new Request(kind, isDav, key, kind.isTransfer() ? apart(key, key.endsWith("/"), false) : null,
                isDav ? null : body, new Options(Tokens.ADMIN, null, Condition.NONE, "i" + counter++),
                kind.isTransfer() && chance(0.2), List.of());
        Step write = new Step.Send(Request.of(kind == Kind.UNLOCK ? Kind.LOCK : Kind.PUT, file, body));
        Step delete = new Step.Send(Request.of(Kind.DELETE, file, null));
        return List.of(chance(0.7) ? write : delete, send(request), chance(0.7) ? delete : step(),
                chance(0.7) ? write : step(), send(request), step(), new Step.Send(request));
    }

    /** Waits for one lock, beside its release, another waiter or any other step. */
    private List<Step> waitsFor(String lock) {
        Step release = send(Request.of(Kind.RELEASE, lock, null));
        return List.of(send(Request.of(Kind.DELETE, lock, null)), waiter(lock),
                new Step.Interleave(waiter(lock), random.nextInt(4), release, 0), release,
                new Step.Interleave(waiter(lock), random.nextInt(3), waiter(lock), random.nextLong()),
                chance(0.5) ? release : step(), new Step.Interleave(waiter(lock), random.nextInt(3), fileChange(), 0));
    }

    private Step.Send waiter(String lock) {
        return send(Request.of(Kind.WAIT, lock, labelled(pick(TOKENS), 0)).with(options(Kind.WAIT, false)));
    }

    private Step storedChange() {
        if (!chance(ofTokens + 0.1)) {
            return new Step.StorePolicies(chance(0.2) ? null : policies(), chance(0.8), chance(0.8),
                    chance(0.6) ? Condition.NONE : pick(List.of(Condition.values())));
        }
        List<Tokens.Token> some = tokens().others();
        return some.isEmpty() || chance(0.35)
                ? new Step.Revoke(chance(0.1) ? Tokens.ADMIN : pick(TOKENS), chance(0.5))
                : new Step.AddToken(pick(some));
    }

    private Step interleaved(Request first) {
        Step second = chance(0.7) ? send(noted(chance(0.7) ? varied(first) : request(pick(kinds)))) : fileChange();
        return new Step.Interleave(send(first), call(first) / 2, second, chance(0.5) ? 0 : random.nextLong());
    }

    /** The number of a call that the request is likely to make. */
    private int call(Request request) {
        return random.nextInt(request.isDav() && request.kind() != Kind.PUT ? 30 : 1 << random.nextInt(3));
    }

    /** Guesses which keys exist after a request. */
    private Request noted(Request request) {
        for (Request each : request.operations()) {
            List<String> named = keys.stream()
                    .filter(key -> each.isDav() ? key.startsWith(each.key()) : key.equals(each.key()))
                    .toList();
            if (each.kind() == Kind.DELETE || each.kind() == Kind.MOVE) {
                named.forEach(keys::remove);
            }
            if (each.kind().isTransfer()) {
                named.forEach(key -> keys.add(each.destination() + key.substring(each.key().length())));
            } else if (each.kind().isPut() || each.kind().isLock()) {
                keys.add(each.key());
            }
        }
        keys.removeIf(key -> key.length() > MAX_KEY || key.contains("//"));
        return request;
    }

    private Step step() {
        if (hasMirror && chance(0.1)) {
            return new Step.CatchUp(chance(ofTokens) ? pick(TOKENS) : Tokens.ADMIN);
        }
        if (chance(ofPolicies) || chance(ofTokens / 8)) {
            return fileChange();
        }
        if (chance(0.05)) { // no sum of these is near a TTL
            return new Step.Pass(pick(List.of(Duration.ZERO, Duration.ofMinutes(25), Duration.ofMinutes(75),
                    Duration.ofDays(chance(0.5) ? 100 : 400))));
        }
        return sizes.getLast() > SMALL && chance(0.1) ? new Step.LoseChunk(random.nextInt(2)) : send(request());
    }

    private Step fileChange() {
        return chance(ofTokens) ? new Step.SetTokens(tokens()) : new Step.SetPolicies(policies());
    }

    private Step.Send send(Request request) {
        hasFailed = chance(ofFaults);
        return hasFailed
                ? new Step.Send(request, pick(faults),
                        chance(0.3) ? call(request) : -1 - random.nextInt(request.isDav() ? 6 : 2))
                : new Step.Send(request);
    }

    private Request request() {
        Request request = !earlier.isEmpty() && chance(hasFailed ? 0.8 : 0.3)
                ? varied(hasFailed || chance(0.5) ? earlier.getLast() : pick(earlier))
                : request(pick(kinds));
        earlier.add(request);
        return noted(request);
    }

    /** The same request, or one that shares a name with it. */
    private Request varied(Request request) {
        if (chance(0.25) || request.key().isEmpty()) {
            return request;
        }
        if (request.destination() == null) {
            Request other = request(pick(kinds));
            return other.key().isEmpty() || other.kind() == Kind.EXPORT
                    ? other
                    : other.between(request.key(), other.destination());
        }
        String from = request.key();
        String to = request.destination();
        String other = apart(to, from.endsWith("/"), true);
        Options options = request.options();
        return (switch (random.nextInt(5)) {
            case 0, 1 -> from.equals(Request.NEWEST_COPY) ? request : request.between(to, from);
            case 2 -> request.between(other, to);
            case 3 -> request.between(to, other);
            default -> request.between(Request.asFolder(from) + "s/", Request.asFolder(to) + "s/");
        }).with(new Options(options.token(), options.ttl(), options.condition(), null));
    }

    /** Its conditions usually hold, so that its writes meet the policies. */
    private Request transaction() {
        List<Request> lines = Stream.generate(() -> name(false, chance(0.6))).limit(1 + random.nextInt(4)).distinct()
                .map(key -> {
                    Kind kind = pick(List.of(Kind.PUT, Kind.PUT, Kind.PUT, Kind.GET, Kind.DELETE, Kind.KEEP));
                    Options own = options(kind, false);
                    return Request.of(kind, key, kind == Kind.GET || kind == Kind.DELETE
                            ? null
                            : chance(0.2)
                                    ? labelled("7", 0)
                                    : text(pick(List.of(0, 300, Math.max(1_500, sizes.get(2))))))
                            .with(new Options(Tokens.ADMIN, own.ttl(), own.condition(), null));
                }).toList();
        return Request.of(Kind.TRANSACTION, "", null).with(options(Kind.DELETE, false)).with(lines);
    }

    private Request request(Kind kind) {
        if (kind == Kind.TRANSACTION) {
            return transaction();
        }
        Request request = plainRequest(kind);
        return kind == Kind.RENEW && ofGuards.nextBoolean() ? guarded(request.key()) : request;
    }

    /** {@link Leases} directs the guard at a lock, which is sometimes the key that the transaction writes. */
    private Request guarded(String key) {
        Kind kind = List.of(Kind.PUT, Kind.PUT, Kind.DELETE, Kind.GET).get(ofGuards.nextInt(4));
        Text body = kind == Kind.PUT ? new Text("guarded", ofGuards.nextInt(300)) : null;
        return Request.of(Kind.TRANSACTION, key, null).with(List.of(Request.of(kind, key, body)));
    }

    private Request plainRequest(Kind kind) {
        boolean isDav = chance(ofDav) && List.of(Kind.GET, Kind.HEAD, Kind.PUT, Kind.DELETE, Kind.COPY, Kind.MOVE,
                Kind.MKCOL, Kind.PROPFIND, Kind.PROPPATCH, Kind.OPTIONS).contains(kind);
        Options options = options(kind, isDav);
        boolean isFolder = chance(
                kind == Kind.MKCOL || kind == Kind.PROPFIND || (isDav && kind != Kind.PUT) ? 0.8 : 0.02);
        String key = switch (kind) {
            case LIST, VALUES, SNAPSHOT, EXPORT -> chance(0.6) ? "" : folder();
            case BATCH, IMPORT -> "";
            case GET, DELETE, COPY, MOVE ->
                chance(0.04) ? pick(List.of(Request.NEWEST_COPY, "h/")) : name(isFolder, true);
            case KEEP -> name(false, true);
            default -> name(isFolder, chance(0.5));
        };
        return kind == Kind.BATCH
                ? batch(1 + random.nextInt(4), List.of(Kind.PUT, Kind.PUT, Kind.GET, Kind.DELETE), options)
                : new Request(kind, isDav, key, kind.isTransfer() ? apart(key, isFolder != chance(0.05), false) : null,
                        body(kind),
                        options, (kind.isTransfer() || kind == Kind.IMPORT) && chance(0.3), bound(kind));
    }

    /** Half of the listings end before a key or a folder that the steps use. */
    private List<Request> bound(Kind kind) {
        return (kind == Kind.LIST || kind == Kind.VALUES) && !keys.isEmpty() && ofBounds.nextBoolean()
                ? List.of(Request.of(Kind.GET, List.copyOf(keys).get(ofBounds.nextInt(keys.size())), null))
                : List.of();
    }

    /** The lines have different keys, so that each change belongs to one line. */
    private Request batch(int count, List<Kind> ofLines, Options options) {
        String near = pick(TOPS);
        List<Request> lines = Stream.generate(() -> chance(0.5) ? name() : near + name().substring(near.length()))
                .limit(count).distinct().map(key -> {
                    Kind kind = pick(ofLines);
                    Options own = options(kind, false);
                    Text body = kind == Kind.PUT ? text(pick(sizes.subList(0, sizes.size() - 1))) : null;
                    return Request.of(kind, key, body)
                            .with(new Options(Tokens.ADMIN, own.ttl(), own.condition(), null));
                }).toList();
        return Request.of(Kind.BATCH, "", null).with(options).with(lines);
    }

    private Options options(Kind kind, boolean isDav) {
        boolean stores = kind.isPut() || kind.isUpdate() || kind.isLock() || kind.isTransfer();
        boolean writes = stores || kind == Kind.DELETE || kind == Kind.KEEP;
        boolean hasTtl = kind == Kind.TOUCH || kind == Kind.RENEW || kind == Kind.WAIT
                || (stores && !isDav && chance(ofOptions));
        return new Options(chance(ofTokens) ? pick(TOKENS) : Tokens.ADMIN,
                hasTtl ? Duration.ofMinutes(pick(List.of(10, 110))) : null,
                writes && chance(isDav ? ofOptions / 4 : ofOptions)
                        ? pick(List.of(Condition.values()))
                        : Condition.NONE,
                writes && kind != Kind.MOVE && chance(ofOptions) ? "i" + counter++ : null);
    }

    private Text body(Kind kind) {
        return switch (kind) {
            case PUT, POST, KEEP -> chance(0.2) ? labelled(pick(List.of("7", "{\"n\":0}")), 0) : text(pick(sizes));
            case APPEND -> text(pick(sizes.subList(0, sizes.size() - 1)));
            case PATCH -> new Text("{\"n\":" + counter++ + "}", 0);
            case LOCK, LEASE -> labelled(pick(TOKENS), chance(0.3) ? 0 : pick(sizes.subList(0, sizes.size() - 1)));
            case UNLOCK -> chance(0.3) ? null : new Text(pick(TOKENS), 0);
            default -> null;
        };
    }

    private Text text(int size) {
        return labelled("v" + counter++, size);
    }

    private Text labelled(String start, int size) {
        return new Text(start, size, new Label(Label.TYPES.get(labels.nextInt(Label.TYPES.size())),
                Label.ENCODINGS.get(labels.nextInt(Label.ENCODINGS.size()))));
    }

    /** A name that is rarely the other one, or inside or above it. */
    private String apart(String other, boolean isFolder, boolean prefersExisting) {
        return Stream.generate(() -> name(isFolder, prefersExisting)).limit(3)
                .filter(name -> !name.startsWith(other) && !other.startsWith(name)).findFirst().orElse(other);
    }

    private String name(boolean isFolder, boolean prefersExisting) {
        String key = prefersExisting && !keys.isEmpty() && chance(0.9) ? pick(List.copyOf(keys)) : name();
        if (!isFolder || key.indexOf('/') < 0) {
            return key;
        }
        String folder = key.substring(0, 1 + (chance(0.6) ? key.indexOf('/') : key.lastIndexOf('/')));
        return chance(0.1) ? Request.asFile(folder) : folder;
    }

    private String name() {
        return folder() + pick(names);
    }

    private String folder() {
        return pick(TOPS) + (chance(0.25) ? "s/" : "");
    }

    private PolicyFile policies() {
        List<Policy> all = new ArrayList<>();
        for (String top : TOPS) {
            Mode type = pick(List.of(Mode.PLAIN, Mode.PLAIN, Mode.CACHE, Mode.CACHE, Mode.WRITE_ONCE, Mode.HISTORY));
            boolean hasHistory = all.stream().anyMatch(each -> each.type() == Mode.HISTORY);
            int size = pick(List.of(1_024, 2_000, 4_000, 200_000, 1_500_000));
            if (chance(0.7) && !(type == Mode.HISTORY && hasHistory)) {
                all.add(new Policy(top + (chance(0.15) ? "s/" : ""), type,
                        type == Mode.CACHE || chance(type == Mode.PLAIN ? 0.8 : 0.4) ? size : 0,
                        type != Mode.HISTORY && chance(0.2)));
            }
        }
        return new PolicyFile(all);
    }

    private Tokens tokens() {
        return new Tokens(TOKENS.stream().filter(_ -> chance(0.85)).map(name -> {
            String prefix = chance(0.6) ? "" : folder();
            List<String> permissions = Stream.of("read", "write", "delete", "admin")
                    .filter(each -> chance(0.75) && (prefix.isEmpty() || !each.equals("admin"))).toList();
            return new Tokens.Token(name, prefix, permissions.isEmpty() ? List.of("read") : permissions);
        }).toList());
    }

    private boolean chance(double probability) {
        return random.nextDouble() < probability;
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
