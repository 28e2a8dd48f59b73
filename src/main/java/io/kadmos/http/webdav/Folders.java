package io.kadmos.http.webdav;

import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.springframework.stereotype.Component;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.Bytes;
import io.kadmos.dht.record.KeyRange;
import io.kadmos.dht.register.ListingDetail;
import io.kadmos.dht.register.RangePage.Entry;
import io.kadmos.dht.register.RangePage.Folder;
import io.kadmos.dht.register.RangePage.Found;
import io.kadmos.http.common.BodyReader;
import io.kadmos.http.common.EntityTags;
import io.kadmos.http.common.Exchange;
import io.kadmos.http.common.KeyPath;
import io.kadmos.http.common.ListingStreams;
import io.kadmos.http.problem.UserAgents;
import io.kadmos.problem.Problem;
import io.kadmos.problem.Problem.Kind;
import io.kadmos.service.api.Requester;
import io.kadmos.service.folder.FolderService;
import io.kadmos.service.limits.Admission;
import io.kadmos.service.limits.Reserved;

/**
 * The part of WebDAV (RFC 4918) that file synchronization needs: PROPFIND with depth 0 and 1, and MKCOL. A folder is a
 * key prefix that ends with a slash. It exists while it contains a key, so MKCOL under {@code /kv/} does nothing.
 * Thread-safe.
 */
@Component
public record Folders(FolderService service, ListingStreams pages, KeyPath keys, Admission admission) {

    private static final int SC_MULTI_STATUS = 207;
    static final int MAX_BODY_BYTES = 16 << 10;
    private static final String SLASH = "/";

    /** Writes the response. */
    public void handle(Exchange exchange) throws IOException {
        HttpServletRequest request = exchange.request();
        HttpServletResponse response = exchange.response();
        String path = request.getRequestURI();
        String name = keys.isRoot(path) ? "" : keys.parse(path).text();
        EntityTags.refuseConditions(request);
        try (Reserved<Bytes> body = new BodyReader(MAX_BODY_BYTES, admission).read(request)) {
            if (request.getMethod().equals("PROPFIND")) {
                find(name, PropertyRequest.parse(body.get()), request, response, exchange.requester());
            } else if (body.get().length() == 0) {
                response.setStatus(HttpServletResponse.SC_CREATED);
            } else {
                throw new Problem(Kind.UNSUPPORTED_MEDIA_TYPE, "MKCOL must not have a body");
            }
        }
    }

    /** A name without a final slash is a key if that key exists, and otherwise a folder. */
    private void find(String name, PropertyRequest wanted, HttpServletRequest request, HttpServletResponse response,
            Requester requester) throws IOException {
        String depth = depth(request);
        MultiStatus.Links links = MultiStatus.Links.of(name, keys, request);
        response.setStatus(SC_MULTI_STATUS);
        response.setContentType("application/xml");
        response.setHeader("Cache-Control", "no-store");
        boolean isFolder = name.isEmpty() || name.endsWith(SLASH);
        Optional<Found> key = isFolder ? Optional.empty() : service.find(requester, keys.names().of(name));
        if (key.isPresent()) {
            respond(key.get(), wanted, links, response);
            return;
        }
        String folder = addressable(isFolder ? name : name + SLASH);
        switch (depth) {
            case "0" -> {
                requireFolder(folder, requester);
                respond(new Folder(folder), wanted, links, response);
            }
            case "1" -> pages.stream(request, response, out -> {
                list(folder, new MultiStatus(wanted, links, out), requester, response);
                return true;
            });
            default -> refuseInfiniteDepth(request, response);
        }
    }

    /** WebDAV defines a body for this error (RFC 4918 §9.1). Clients of the JSON API keep their problem details. */
    private static void refuseInfiniteDepth(HttpServletRequest request, HttpServletResponse response)
            throws IOException {
        Problem problem = new Problem(Kind.FORBIDDEN, "PROPFIND of a folder must have \"Depth: 0\" or \"Depth: 1\"");
        if (!KeyPath.isOfWebDav(request) || String.valueOf(request.getHeader("Accept")).contains("json")) {
            throw problem;
        }
        request.setAttribute(Problem.class.getName(), problem); // for the audit log
        byte[] body = ("<?xml version=\"1.0\" encoding=\"UTF-8\"?><!-- " + problem.getMessage()
                + " --><error xmlns=\"DAV:\"><propfind-finite-depth/></error>").getBytes(StandardCharsets.UTF_8);
        response.setStatus(problem.status());
        response.setContentLength(body.length);
        response.getOutputStream().write(body);
    }

    static String depth(HttpServletRequest request) {
        String depth = Objects.requireNonNullElse(request.getHeader("Depth"), "infinity").strip();
        if (!depth.equals("0") && !depth.equals("1") && !depth.equalsIgnoreCase("infinity")) {
            throw Problem.invalid(Kind.BAD_REQUEST, "Depth", depth, "0, 1 or infinity");
        }
        return depth;
    }

    /**
     * Responds with 200 if a folder exists.
     *
     * @throws Problem if it does not
     */
    void head(Exchange exchange, String folder) throws IOException {
        requireFolder(addressable(folder), exchange.requester());
        EntityTags.refuseConditions(exchange.request());
        exchange.response().setHeader("Cache-Control", "no-store");
        exchange.response().setContentLength(0);
    }

    private static String addressable(String folder) {
        if (folder.getBytes(StandardCharsets.UTF_8).length > Key.MAX_BYTES) {
            throw notFound();
        }
        return folder;
    }

    /** The root always exists. */
    private void requireFolder(String folder, Requester requester) throws IOException {
        List<Entry> first = new ArrayList<>();
        if (!folder.isEmpty()) {
            pages.sendAll(KeyRange.of(folder, ""), 1, ListingDetail.METADATA, requester,
                    page -> first.addAll(page.entries()));
            if (first.isEmpty()) {
                throw notFound();
            }
        }
    }

    /** Writes nothing before the first entry, because a folder without entries gets 404. */
    private void list(String folder, MultiStatus document, Requester requester, HttpServletResponse response)
            throws IOException {
        if (folder.isEmpty()) {
            document.add(new Folder(folder));
        }
        pages.sendAll(KeyRange.of(folder, SLASH), Long.MAX_VALUE, ListingDetail.METADATA, requester, page -> {
            for (Entry entry : page.entries()) {
                if (document.isEmpty()) {
                    document.add(new Folder(folder));
                }
                // The keys "a/" and "a//b" have an empty name in the folder "a/", which a client cannot address.
                if (!entry.name().equals(folder) && !entry.name().equals(folder + SLASH)) {
                    add(entry, document, requester, response);
                }
            }
        });
        if (document.isEmpty()) {
            throw notFound();
        }
        document.end();
    }

    /**
     * A corrupt key fails the listing, because rclone skips an entry with an error, and would delete its local file. A
     * document that has already begun names the key before it breaks off.
     */
    private void add(Entry entry, MultiStatus document, Requester requester, HttpServletResponse response)
            throws IOException {
        try {
            Entry intact = entry instanceof Found found && found.isCorrupt()
                    ? service.find(requester, found.key()).orElse(null)
                    : entry;
            if (intact != null) {
                document.add(intact);
            }
        } catch (Problem problem) {
            if (response.isCommitted()) {
                document.addFailure(entry.name(), problem);
                document.flush();
            }
            throw problem;
        }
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

    static Problem notFound() {
        return new Problem(Kind.NOT_FOUND, "no key has this name, and no folder with this name contains a key");
    }

    /**
     * Under {@code /kv/}, DELETE, COPY and MOVE affect one key, so their success would mislead about a whole folder.
     * A client other than rclone may delete the marker of a folder alone, which ends an incomplete move.
     *
     * @throws Problem if the key names a folder that has keys
     */
    public Key requireSingleKey(Exchange exchange, Key key) {
        String method = exchange.request().getMethod();
        if (key.text().endsWith(SLASH) && (!method.equals("DELETE") || UserAgents.isRclone(exchange.request()))
                && service.hasMembers(exchange.requester(), key)) {
            throw new Problem(Kind.FOLDER_CONFLICT, method + " under /kv/ affects only one key;"
                    + " for a whole folder, the URL must have /dav/ instead");
        }
        return key;
    }
}
