package io.kadmos.http.webdav;

import jakarta.servlet.http.HttpServletRequest;
import java.io.IOException;
import java.time.Instant;
import org.springframework.stereotype.Component;

import io.kadmos.access.AccessToken;
import io.kadmos.access.Permission;
import io.kadmos.access.Principal;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.node.Consistency;
import io.kadmos.dht.register.Conditions;
import io.kadmos.http.common.BodyReader;
import io.kadmos.http.common.EntityTags;
import io.kadmos.http.common.Exchange;
import io.kadmos.http.common.FrontEnd;
import io.kadmos.http.common.KeyPath;
import io.kadmos.http.common.ListingStreams;
import io.kadmos.http.common.ResponseBody;
import io.kadmos.http.common.ValueResponse;
import io.kadmos.problem.Outcomes;
import io.kadmos.problem.Problem;
import io.kadmos.problem.Problem.Kind;
import io.kadmos.service.KeyValueService;
import io.kadmos.service.folder.FolderService;
import io.kadmos.service.limits.Admission;

/**
 * {@code /dav/}: the same keys with the folders of WebDAV class 1 (RFC 4918). A name without a final slash is a file if
 * that key exists, and otherwise a folder. Thread-safe.
 */
@Component
final class DavFrontEnd implements FrontEnd {

    private static final String METHODS = "GET, HEAD, PUT, DELETE, PROPFIND, PROPPATCH, MKCOL, COPY, MOVE, OPTIONS";

    private final KeyPath paths;
    private final KeyValueService values;
    private final Folders listings;
    private final DavWrites writes;

    DavFrontEnd(KeyPath ofKeys, FolderService folders, ListingStreams pages, Admission admission) {
        this.paths = new KeyPath(KeyPath.WEBDAV_PREFIX, ofKeys.names());
        this.values = folders.values();
        this.listings = new Folders(folders, pages, paths, admission);
        this.writes = new DavWrites(folders, paths, new BodyReader(Folders.MAX_BODY_BYTES, admission));
    }

    @Override
    public KeyPath paths() {
        return paths;
    }

    @Override
    public String methods() {
        return METHODS;
    }

    @Override
    public void authorize(Principal principal, HttpServletRequest request) {
        if (!request.getMethod().equals("OPTIONS") && !isRoot(request)) {
            principal.requireInFolder(switch (request.getMethod()) {
                case "GET", "HEAD", "PROPFIND", "COPY", "MOVE" -> Permission.READ;
                case "PUT", "MKCOL", "PROPPATCH" -> Permission.WRITE;
                case "DELETE" -> Permission.DELETE;
                default -> throw notAllowed();
            }, paths.parse(request.getRequestURI()));
        }
    }

    @Override
    public void handle(Exchange exchange) throws IOException {
        HttpServletRequest request = exchange.request();
        Destinations.refuseIfHeader(request);
        switch (request.getMethod()) {
            case "GET" -> get(exchange, file(request));
            case "HEAD" -> head(exchange);
            case "PUT" -> writes.put(exchange, file(request));
            case "MKCOL" -> writes.createFolder(exchange, belowRoot(request));
            case "DELETE" -> writes.delete(exchange, belowRoot(request));
            case "COPY", "MOVE" -> writes.transfer(exchange, belowRoot(request));
            case "PROPPATCH" -> writes.refuseProperties(exchange, belowRoot(request));
            case "PROPFIND" -> listings.handle(exchange);
            case "OPTIONS" -> {
                exchange.response().setHeader("Allow", METHODS);
                exchange.response().setHeader("DAV", "1");
                exchange.response().setContentLength(0);
            }
            default -> throw notAllowed();
        }
    }

    /** Clients such as Sardine use HEAD to test whether a folder exists, although a folder has no content to GET. */
    private void head(Exchange exchange) throws IOException {
        HttpServletRequest request = exchange.request();
        String name = isRoot(request) ? "" : paths.parse(request.getRequestURI()).text();
        if (name.isEmpty() || name.endsWith("/")) {
            listings.head(exchange, name);
        } else if (!tryHeadOfFile(exchange, file(request))) {
            listings.head(exchange, name + "/");
        }
    }

    /** Responds and returns true if the client may read a file with this name. An anonymous client sees no folder. */
    private boolean tryHeadOfFile(Exchange exchange, Key key) throws IOException {
        Principal client = exchange.requester().principal();
        if (!client.allows(Permission.READ, key)) {
            return false;
        }
        try {
            get(exchange, key);
            return true;
        } catch (Problem problem) {
            if (problem.kind() != Kind.NOT_FOUND || client.token().type() == AccessToken.Type.ANONYMOUS) {
                throw problem;
            }
            return false;
        }
    }

    private void get(Exchange exchange, Key key) throws IOException {
        Conditions conditions = EntityTags.conditions(exchange.request());
        try (var found = values.open(exchange.requester(), key, Consistency.LINEARIZABLE)) {
            new ValueResponse(found.get().orElseThrow(() -> Outcomes.notFound(Consistency.LINEARIZABLE)),
                    exchange.request(), exchange.response(), Instant.now())
                    .write(conditions, ResponseBody.Downloads.of(values, exchange.requester(), key));
        }
    }

    private Key file(HttpServletRequest request) {
        Key key = isRoot(request) ? null : paths.parse(request.getRequestURI());
        if (key == null || key.text().endsWith("/")) {
            throw DavWrites.notAllowed("a folder has no content; list it with PROPFIND, or create it with MKCOL");
        }
        return key;
    }

    private Key belowRoot(HttpServletRequest request) {
        if (isRoot(request)) {
            throw request.getMethod().equals("MKCOL")
                    ? DavWrites.notAllowed("the root folder exists")
                    : new Problem(Kind.FORBIDDEN, "the root folder cannot be deleted, copied, moved or changed");
        }
        return paths.parse(request.getRequestURI());
    }

    private boolean isRoot(HttpServletRequest request) {
        return paths.isRoot(request.getRequestURI());
    }
}
