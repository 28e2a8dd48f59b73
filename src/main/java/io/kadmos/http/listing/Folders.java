package io.kadmos.http.listing;

import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.node.Consistency;
import io.kadmos.dht.record.Bytes;
import io.kadmos.dht.record.KeyRange;
import io.kadmos.dht.register.RangePage.Entry;
import io.kadmos.dht.register.RangePage.Folder;
import io.kadmos.dht.register.RangePage.Found;
import io.kadmos.http.Admission;
import io.kadmos.http.EntityTags;
import io.kadmos.http.GatewaySettings;
import io.kadmos.http.Operations;
import io.kadmos.http.kv.BodyReader;
import io.kadmos.http.kv.KeyHandlers;
import io.kadmos.http.kv.KeyPath;
import io.kadmos.http.kv.Query;
import io.kadmos.http.kv.Representation;
import io.kadmos.http.kv.Results;
import io.kadmos.http.problem.Problem;
import io.kadmos.http.problem.Problem.Kind;

/**
 * The part of WebDAV (RFC 4918) that file synchronization needs: PROPFIND with depth 0 and 1, and MKCOL. A folder is a
 * key prefix that ends with a slash. It exists while it contains a key, so MKCOL has nothing to do. Thread-safe.
 */
public final class Folders implements KeyHandlers.Handler {

    private static final int SC_MULTI_STATUS = 207;
    private static final int MAX_BODY_BYTES = 16 << 10;
    private static final String SLASH = "/";

    private final Pages pages;
    private final KeyPath keys;
    private final BodyReader bodies;
    private final Admission admission;

    public Folders(Pages pages, GatewaySettings settings, Admission admission) {
        this.pages = pages;
        this.keys = new KeyPath(settings.maxKeyBytes());
        this.bodies = new BodyReader(MAX_BODY_BYTES, admission);
        this.admission = admission;
    }

    @Override
    public void handle(HttpServletRequest request, HttpServletResponse response, Operations traced)
            throws IOException {
        String path = request.getRequestURI();
        String name = path.equals(KeyPath.PREFIX) ? "" : keys.parse(path).text();
        var _ = new Query(request.getQueryString()).of(Set.of());
        EntityTags.refuseConditions(request);
        Bytes body = bodies.read(request);
        try {
            if (request.getMethod().equals("PROPFIND")) {
                find(name, PropertyRequest.parse(body), request, response, traced);
            } else if (body.length() == 0) {
                response.setStatus(HttpServletResponse.SC_CREATED);
            } else {
                throw new Problem(Kind.UNSUPPORTED_MEDIA_TYPE, "MKCOL must not have a body");
            }
        } finally {
            admission.release(body.length());
        }
    }

    /** A name without a final slash is a key if that key exists, and otherwise a folder. */
    private void find(String name, PropertyRequest wanted, HttpServletRequest request, HttpServletResponse response,
            Operations traced) throws IOException {
        String depth = depth(request);
        MultiStatus.Links links = MultiStatus.Links.of(name, request);
        response.setStatus(SC_MULTI_STATUS);
        response.setContentType("application/xml");
        response.setHeader("Cache-Control", "no-store");
        boolean isFolder = name.isEmpty() || name.endsWith(SLASH);
        Optional<Found> key = isFolder ? Optional.empty() : read(keys.of(name), request, traced);
        if (key.isPresent()) {
            respond(key.get(), wanted, links, response);
            return;
        }
        String folder = isFolder ? name : name + SLASH;
        if (folder.getBytes(StandardCharsets.UTF_8).length > Key.MAX_BYTES) {
            throw notFound();
        }
        switch (depth) {
            case "0" -> {
                requireFolder(folder, request, traced);
                respond(new Folder(folder), wanted, links, response);
            }
            case "1" -> pages.stream(request, response, out -> {
                list(folder, new MultiStatus(wanted, links, out), request, traced);
                return true;
            });
            default -> throw new Problem(Kind.FORBIDDEN, "PROPFIND of a folder must have \"Depth: 0\" or \"Depth: 1\"");
        }
    }

    private static String depth(HttpServletRequest request) {
        String depth = Objects.requireNonNullElse(request.getHeader("Depth"), "infinity").strip();
        if (!depth.equals("0") && !depth.equals("1") && !depth.equalsIgnoreCase("infinity")) {
            throw Problem.invalid(Kind.BAD_REQUEST, "Depth", depth, "0 or 1");
        }
        return depth;
    }

    private Optional<Found> read(Key key, HttpServletRequest request, Operations traced) {
        if (!pages.isReadable(key, request)) {
            return Optional.empty();
        }
        return Results.read(traced.get(key, Consistency.LINEARIZABLE, admission)).map(value -> {
            admission.release(value.body().value().length());
            Representation content = Representation.of(value.body());
            return new Found(key, value.version(), content.contentType(), content.length(),
                    value.expiresAt());
        });
    }

    /** The root always exists. */
    private void requireFolder(String folder, HttpServletRequest request, Operations traced) throws IOException {
        List<Entry> first = new ArrayList<>();
        if (!folder.isEmpty()) {
            pages.sendAll(KeyRange.of(folder, ""), 1, request, traced, page -> first.addAll(page.entries()));
            if (first.isEmpty()) {
                throw notFound();
            }
        }
    }

    /** Writes nothing before the first entry, because a folder without entries gets 404. */
    private void list(String folder, MultiStatus document, HttpServletRequest request, Operations traced)
            throws IOException {
        if (folder.isEmpty()) {
            document.add(new Folder(folder));
        }
        pages.sendAll(KeyRange.of(folder, SLASH), Long.MAX_VALUE, request, traced, page -> {
            for (Entry entry : page.entries()) {
                if (document.isEmpty()) {
                    document.add(new Folder(folder));
                }
                // The keys "a/" and "a//b" have an empty name in the folder "a/", which a client cannot address.
                if (!entry.name().equals(folder) && !entry.name().equals(folder + SLASH)) {
                    document.add(entry);
                }
            }
        });
        if (document.isEmpty()) {
            throw notFound();
        }
        document.end();
    }

    private static void respond(Entry entry, PropertyRequest wanted, MultiStatus.Links links,
            HttpServletResponse response) throws IOException {
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        MultiStatus document = new MultiStatus(wanted, links, body);
        document.add(entry);
        document.end();
        response.setContentLength(body.size());
        body.writeTo(response.getOutputStream());
    }

    private static Problem notFound() {
        return new Problem(Kind.NOT_FOUND, "no key has this name, and no folder with this name contains a key");
    }
}
