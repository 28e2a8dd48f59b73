package io.kadmos.http.webdav;

import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.springframework.http.HttpStatus;

import io.kadmos.access.Action;
import io.kadmos.access.Permission;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.Bytes;
import io.kadmos.dht.record.Marks;
import io.kadmos.dht.register.RangePage.Found;
import io.kadmos.dht.register.Written;
import io.kadmos.dht.text.Counts;
import io.kadmos.http.access.RequestAudit;
import io.kadmos.http.common.BodyReader;
import io.kadmos.http.common.EntityTags;
import io.kadmos.http.common.Exchange;
import io.kadmos.http.common.KeyPath;
import io.kadmos.http.common.RequestBody;
import io.kadmos.http.common.RequestHeaders;
import io.kadmos.http.common.SharedPool;
import io.kadmos.http.connection.ServedConnection;
import io.kadmos.http.problem.ProxyPrefix;
import io.kadmos.http.problem.UserAgents;
import io.kadmos.problem.Problem;
import io.kadmos.problem.Problem.Kind;
import io.kadmos.service.CopyService;
import io.kadmos.service.CopyService.Transfer;
import io.kadmos.service.EarlierAttempts;
import io.kadmos.service.api.Content;
import io.kadmos.service.api.Queueing;
import io.kadmos.service.api.Requester;
import io.kadmos.service.api.WriteOptions;
import io.kadmos.service.folder.FolderService;
import io.kadmos.service.folder.FolderService.Failure;
import io.kadmos.service.limits.Reserved;

/** Handles the requests under {@code /dav/} that change files and folders. Thread-safe. */
final class DavWrites {

    private static final String FILE_TIME = "X-OC-Mtime";
    private static final Pattern SECONDS = Pattern.compile("(-?[0-9]{1,11})(?:\\.[0-9]+)?");
    /** Each holds a thread, a connection and a page of keys for as long as its folder takes. */
    private static final int MAX_FOLDER_REQUESTS = 32;

    private final FolderService folders;
    private final EarlierAttempts attempts;
    private final KeyPath paths;
    private final BodyReader bodies;
    private final SharedPool running = new SharedPool();

    DavWrites(FolderService folders, KeyPath paths, BodyReader bodies) {
        this.folders = folders;
        this.attempts = folders.attempts();
        this.paths = paths;
        this.bodies = bodies;
    }

    void put(Exchange exchange, Key key) throws IOException {
        Requester requester = exchange.requester();
        WriteOptions options = RequestHeaders.writeOptions(exchange.request(), Optional.empty());
        Content sent = RequestBody.content(exchange.request(), null);
        String time = exchange.request().getHeader(FILE_TIME);
        String type = time == null ? sent.contentType() : withFileTime(sent.contentType(), time);
        Optional<Written> earlier = attempts.ofPut(requester, key, options.idempotencyKey(), sent);
        if (earlier.isPresent()) {
            exchange.stored(earlier.get());
        } else {
            requireParent(exchange, key);
            if (folder(requester, key).isPresent() && file(requester, key).isEmpty()) {
                throw notAllowed("a folder has this name");
            }
            exchange.stored(folders.values().put(requester, key,
                    new Content(type, sent.contentEncoding(), sent.length(), sent.bytes()), options));
        }
        if (time != null) {
            exchange.response().setHeader(FILE_TIME, "accepted");
        }
    }

    private static String withFileTime(String contentType, String time) {
        Matcher seconds = SECONDS.matcher(time.strip());
        if (!seconds.matches()) {
            throw Problem.invalid(Kind.BAD_REQUEST, FILE_TIME, time, "a number of seconds since 1970");
        }
        Marks marked = Marks.parse(contentType).withFileTime(Long.parseLong(seconds.group(1)));
        if (!marked.fits()) {
            throw new Problem(Kind.BAD_REQUEST, "with " + FILE_TIME + ", Content-Type must be at most "
                    + marked.maxMediaTypeLength() + " bytes");
        }
        return marked.stored();
    }

    void createFolder(Exchange exchange, Key name) throws IOException {
        Requester requester = exchange.requester();
        EntityTags.refuseConditions(exchange.request());
        if (new RequestBody(exchange.request()).read() >= 0) {
            throw new Problem(Kind.UNSUPPORTED_MEDIA_TYPE, "MKCOL must not have a body");
        }
        Optional<String> idempotencyKey = RequestHeaders.wellFormedIdempotencyKey(exchange.request());
        Optional<Written> earlier = ofFolder(exchange, name, each -> attempts.ofPut(requester, each, idempotencyKey));
        if (earlier.isPresent()) {
            exchange.written(earlier.get(), HttpServletResponse.SC_CREATED);
            return;
        }
        Problem exists = notAllowed("a file or folder with this name exists");
        if (folder(requester, name).isPresent() || file(requester, asFile(name)).isPresent()) {
            throw exists;
        }
        requireParent(exchange, name);
        RequestAudit.name(exchange.request(), asFolder(name));
        try {
            exchange.written(folders.create(requester, asFolder(name), idempotencyKey), HttpServletResponse.SC_CREATED);
        } catch (Problem problem) {
            throw problem.kind() == Kind.PRECONDITION_FAILED ? exists : problem;
        }
    }

    /**
     * An earlier attempt may have deleted a file or a folder, whichever has the name now. The delete of an existing
     * file recognizes its own repetition, and unlike a lookup it needs no disk space.
     */
    void delete(Exchange exchange, Key name) throws IOException {
        Requester requester = exchange.requester();
        requester.principal().requireInFolder(Permission.READ, name);
        Optional<String> idempotencyKey = RequestHeaders.wellFormedIdempotencyKey(exchange.request());
        boolean isFile = file(requester, name).isPresent();
        Optional<Written> earlier = fileName(name).filter(_ -> !isFile)
                .flatMap(each -> attempts.ofDelete(requester, each, idempotencyKey))
                .or(() -> ofFolder(exchange, name, each -> attempts.ofFolderDelete(requester, each, idempotencyKey)));
        if (earlier.isPresent()) {
            exchange.written(earlier.get(), HttpServletResponse.SC_NO_CONTENT);
        } else if (isFile) {
            WriteOptions options = RequestHeaders.writeOptions(exchange.request(), Optional.empty());
            exchange.written(folders.values().delete(requester, name, options), HttpServletResponse.SC_NO_CONTENT);
        } else {
            Key folder = folder(requester, name).orElseThrow(Folders::notFound);
            var _ = includesMembers(exchange.request());
            onFolder(exchange, folder, HttpServletResponse.SC_NO_CONTENT,
                    detached -> folders.delete(detached, folder, idempotencyKey));
        }
    }

    /** Whatever has the name of the destination is removed only after the transfer has succeeded. */
    void transfer(Exchange exchange, Key name) throws IOException {
        Requester requester = exchange.requester();
        Transfer asked = Destinations.of(exchange.request(), paths);
        String from = asFile(name).text() + "/";
        String to = asFile(asked.destination()).text() + "/";
        if (from.startsWith(to) || to.startsWith(from)) {
            throw new Problem(Kind.FORBIDDEN, "the source and the destination must differ, and neither may contain the"
                    + " other");
        }
        Optional<String> idempotencyKey = RequestHeaders.wellFormedIdempotencyKey(exchange.request());
        if (tryRespondToRepetition(exchange, asked, idempotencyKey)) {
            return;
        }
        boolean isFile = file(requester, name).isPresent();
        Transfer transfer = new Transfer(isFile ? name : folder(requester, name).orElseThrow(Folders::notFound),
                isFile ? asFile(asked.destination()) : asFolder(asked.destination()), asked.isMove(),
                asked.overwrites());
        requireParent(exchange, asked.destination());
        Optional<Found> oldFile = file(requester, asFile(asked.destination()));
        Optional<Key> oldFolder = folder(requester, asked.destination());
        boolean isNew = oldFile.isEmpty() && oldFolder.isEmpty();
        if (!isNew && !transfer.overwrites()) {
            throw CopyService.destinationExists();
        }
        if (isFile) {
            transferFile(exchange, transfer, oldFolder.filter(_ -> oldFile.isEmpty()));
            return;
        }
        boolean withMembers = includesMembers(exchange.request());
        Optional<Found> replaced = oldFile.filter(_ -> oldFolder.isEmpty());
        replaced.ifPresent(file -> requester.principal().require(Action.DELETE, file.key()));
        replaced.ifPresent(file -> folders.policies().requireReplaceable(file.key()));
        onFolder(exchange, transfer.source(),
                isNew ? HttpServletResponse.SC_CREATED : HttpServletResponse.SC_NO_CONTENT,
                detached -> folders.transfer(detached, transfer, withMembers, replaced, idempotencyKey));
    }

    /** Responds and returns true if an earlier attempt has transferred a folder or a file of these names. */
    private boolean tryRespondToRepetition(Exchange exchange, Transfer asked, Optional<String> idempotencyKey) {
        Requester requester = exchange.requester();
        Optional<Written> ofFolder = ofFolder(exchange, asked.source(), from -> folderName(asked.destination())
                .map(to -> new Transfer(from, to, asked.isMove(), asked.overwrites()))
                .flatMap(transfer -> attempts.ofTransfer(requester, transfer, idempotencyKey)));
        if (ofFolder.isPresent()) {
            exchange.written(ofFolder.get(), HttpServletResponse.SC_NO_CONTENT);
            return true;
        }
        Optional<Written> ofFile = fileName(asked.source())
                .filter(from -> !asked.isMove() && requester.principal().allows(Action.READ, from))
                .flatMap(_ -> attempts.ofPut(requester, asFile(asked.destination()), idempotencyKey));
        ofFile.ifPresent(exchange::stored);
        return ofFile.isPresent();
    }

    /** Looks for an earlier attempt on the folder of this name. If there is one, the audit line names that folder. */
    private Optional<Written> ofFolder(Exchange exchange, Key name, Function<Key, Optional<Written>> lookup) {
        Optional<Key> folder = folderName(name);
        folder.ifPresent(each -> RequestAudit.name(exchange.request(), each));
        Optional<Written> earlier = folder.flatMap(lookup);
        if (earlier.isEmpty()) {
            RequestAudit.name(exchange.request(), name);
        }
        return earlier;
    }

    /** A file replaces only an empty folder, because its sender has probably meant to put it into the folder. */
    private void transferFile(Exchange exchange, Transfer transfer, Optional<Key> replacedFolder) throws IOException {
        replacedFolder.ifPresent(folder -> FolderService.authorizeDelete(exchange.requester(), folder));
        if (replacedFolder.filter(folder -> folders.hasMembers(exchange.requester(), folder)).isPresent()) {
            throw new Problem(Kind.FOLDER_CONFLICT, "the destination is a folder with keys; add the name of the file"
                    + " to Destination, or delete the folder first");
        }
        Optional<Found> marker = replacedFolder.flatMap(folder -> folders.find(exchange.requester(), folder));
        marker.ifPresent(each -> folders.policies().requireReplaceable(each.key()));
        WriteOptions options = RequestHeaders.writeOptions(exchange.request(), Optional.empty());
        exchange.stored(folders.copies().transfer(exchange.requester(), transfer, options));
        if (replacedFolder.isPresent()) {
            exchange.response().setStatus(HttpServletResponse.SC_NO_CONTENT);
        }
        try {
            var _ = marker.isPresent() && folders.deleteIfUnchanged(exchange.requester(), marker.get());
        } catch (Problem problem) {
            throw problem.withDetail("the file was stored, but the folder with its name may remain: "
                    + problem.getMessage()).with("outcome", "unknown");
        }
    }

    /** RFC 4918 §9.2.1 lets a server refuse to change properties. */
    void refuseProperties(Exchange exchange, Key name) throws IOException {
        try (Reserved<Bytes> body = bodies.read(exchange.request())) {
            PropertyRequest update = PropertyRequest.parseUpdate(body.get());
            Key found = file(exchange.requester(), name).map(Found::key).or(() -> folder(exchange.requester(), name))
                    .orElseThrow(Folders::notFound);
            MultiStatus document = multiStatus(exchange, update);
            document.addRefusal(found.text());
            document.end();
        }
    }

    /** Checks the headers of a request for a folder. */
    private static boolean includesMembers(HttpServletRequest request) {
        EntityTags.refuseConditions(request);
        String depth = Folders.depth(request);
        if (depth.equals("1") || (depth.equals("0") && !request.getMethod().equals("COPY"))) {
            throw Problem.invalid(Kind.BAD_REQUEST, "Depth", depth, "infinity for a folder, or 0 for COPY");
        }
        return !depth.equals("0");
    }

    private interface FolderWork {

        FolderService.Result run(Requester detached) throws IOException;
    }

    private void onFolder(Exchange exchange, Key folder, int status, FolderWork work) throws IOException {
        RequestAudit.name(exchange.request(), folder);
        SharedPool.Claim place = running.enter(exchange.request(), MAX_FOLDER_REQUESTS,
                () -> new Problem(Kind.NOT_APPLIED, "this node is already working on " + MAX_FOLDER_REQUESTS
                        + " folders").withHeader("Retry-After", "1").with("retryable", true));
        FolderService.Result result;
        try (place) {
            folders.values().awaitTurn(exchange.requester()).close();
            ServedConnection.markStream(exchange.request(), true);
            ServedConnection.markWaiting(exchange.request());
            RequestAudit.started(exchange.request());
            result = work.run(exchange.requester().detached(null).with(Queueing.Rule.ALWAYS));
        } finally {
            ServedConnection.markStream(exchange.request(), false);
        }
        List<Failure> failures = result.failures();
        exchange.requester().note(activity -> failures.forEach(each -> activity.failed(each.key(), each.problem())));
        if (failures.isEmpty()) {
            exchange.response().setStatus(status);
        } else if (!result.hasChangedFiles() || UserAgents.isRclone(exchange.request())) { // 207 passes for a success
            Failure first = failures.getFirst();
            throw first.problem()
                    .withDetail(Counts.of(failures.size(), "key") + " failed, such as " + first.key().text() + ": "
                            + first.problem().getMessage())
                    .with("outcome", "unknown");
        } else {
            MultiStatus document = multiStatus(exchange, PropertyRequest.ALL);
            for (Failure each : failures) {
                document.addFailure(each.key().text(), each.problem());
            }
            document.end();
        }
    }

    private MultiStatus multiStatus(Exchange exchange, PropertyRequest properties) throws IOException {
        exchange.response().setStatus(HttpStatus.MULTI_STATUS.value());
        exchange.response().setContentType("application/xml");
        return new MultiStatus(properties,
                new MultiStatus.Links("", ProxyPrefix.of(exchange.request()) + paths.prefix()),
                exchange.response().getOutputStream());
    }

    /**
     * A parent that the token may not read counts as present. So does any for rclone, which creates missing parents
     * itself, but not the folder that its URL names.
     */
    private void requireParent(Exchange exchange, Key name) {
        Requester requester = exchange.requester();
        String parent = name.text().substring(0, asFile(name).text().lastIndexOf('/') + 1);
        if (!parent.isEmpty() && !UserAgents.isRclone(exchange.request())
                && requester.principal().allows(Permission.READ, Key.of(parent))
                && !folders.exists(requester, Key.of(parent))) {
            throw new Problem(Kind.FOLDER_CONFLICT, "the parent folder must exist; create it with MKCOL");
        }
    }

    private Optional<Found> file(Requester requester, Key name) {
        return fileName(name).flatMap(file -> folders.find(requester, file));
    }

    private Optional<Key> folder(Requester requester, Key name) {
        return folderName(name).filter(folder -> folders.exists(requester, folder));
    }

    /** Empty if no file can have this name. */
    private static Optional<Key> fileName(Key name) {
        return Optional.of(name).filter(_ -> !name.text().endsWith("/"));
    }

    /** Empty if no folder can have this name. */
    private Optional<Key> folderName(Key name) {
        return asFile(name).length() < paths.names().maxBytes() ? Optional.of(asFolder(name)) : Optional.empty();
    }

    private Key asFile(Key name) {
        return name.text().endsWith("/") ? paths.names().of(name.text().substring(0, name.text().length() - 1)) : name;
    }

    private Key asFolder(Key name) {
        return paths.names().of(asFile(name).text() + "/");
    }

    /** The problem of a method that this file or folder does not support. */
    static Problem notAllowed(String detail) {
        return new Problem(Kind.METHOD_NOT_ALLOWED, detail).withHeader("Allow",
                "DELETE, PROPFIND, PROPPATCH, COPY, MOVE, OPTIONS");
    }
}
