package io.kadmos.http.webdav;

import jakarta.servlet.http.HttpServletRequest;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Pattern;
import javax.xml.XMLConstants;
import javax.xml.namespace.QName;
import org.springframework.web.util.HtmlUtils;
import org.springframework.web.util.UriUtils;

import io.kadmos.dht.record.Marks;
import io.kadmos.dht.register.RangePage.Entry;
import io.kadmos.dht.register.RangePage.Found;
import io.kadmos.http.common.EntityTags;
import io.kadmos.http.common.HttpDate;
import io.kadmos.http.common.KeyPath;
import io.kadmos.http.problem.Clients;
import io.kadmos.http.problem.ProxyPrefix;

/** Writes the response to a PROPFIND (RFC 4918 §13), one key or folder at a time. Not thread-safe. */
final class MultiStatus {

    private static final String START = """
            <?xml version="1.0" encoding="utf-8"?>
            <D:multistatus xmlns:D="DAV:">
            """;
    /** Characters that XML 1.0 cannot represent, even as references. */
    private static final Pattern NOT_XML = Pattern.compile("[\\x00-\\x08\\x0B\\x0C\\x0E-\\x1F\\uFFFE\\uFFFF]");

    private final PropertyRequest wanted;
    private final Links links;
    private final OutputStream out;
    private final Instant now = Instant.now();
    private boolean isEmpty = true;

    /** Makes the {@code href} of an entry inside {@code folder}, which the client reaches at {@code path}. */
    record Links(String folder, String path) {

        /**
         * rclone skips entries outside the path that it requested, and then deletes the local files of what seems an
         * empty folder. It resolves relative references, which are right even if a proxy does not send its prefix.
         * Other clients may require absolute paths (RFC 4918 §8.3).
         */
        static Links of(String name, HttpServletRequest request) {
            return Clients.isRclone(request) && request.getRequestURI().endsWith("/")
                    ? new Links(name, "./")
                    : new Links("", ProxyPrefix.checked(request) + KeyPath.PREFIX);
        }

        /** Percent-encodes everything but slashes and unreserved characters, so the result needs no XML escaping. */
        private String href(String name) {
            return path + UriUtils.encode(name.substring(folder.length()), StandardCharsets.UTF_8).replace("%2F", "/");
        }
    }

    MultiStatus(PropertyRequest wanted, Links links, OutputStream out) {
        this.links = links;
        this.wanted = wanted;
        this.out = out;
    }

    /** Whether nothing has been written. */
    boolean isEmpty() {
        return isEmpty;
    }

    void add(Entry entry) throws IOException {
        Map<QName, String> properties = properties(entry);
        StringBuilder found = new StringBuilder();
        StringBuilder missing = new StringBuilder();
        for (QName name : wanted.names().isEmpty() ? properties.keySet() : wanted.names()) {
            String value = properties.get(name);
            (value == null ? missing : found).append(element(name, value != null && wanted.withValues() ? value : ""));
        }
        write((isEmpty ? START : "") + "<D:response><D:href>" + links.href(entry.name()) + "</D:href>"
                + propertyStatus(found, "200 OK") + propertyStatus(missing, "404 Not Found") + "</D:response>\n");
        isEmpty = false;
    }

    void end() throws IOException {
        write("</D:multistatus>\n");
    }

    /** The properties of an entry, as XML content. A folder has no time of its own, but clients require one. */
    private Map<QName, String> properties(Entry entry) {
        Map<QName, String> properties = new LinkedHashMap<>();
        String name = entry instanceof Found || entry.name().isEmpty()
                ? entry.name()
                : entry.name().substring(0, entry.name().length() - 1);
        properties.put(dav("displayname"), escape(name.substring(name.lastIndexOf('/') + 1)));
        if (entry instanceof Found key) {
            properties.put(dav("resourcetype"), "");
            properties.put(dav("getlastmodified"), HttpDate.format(key.version().time()));
            properties.put(dav("getcontentlength"), Long.toString(key.bytes()));
            properties.put(dav("getcontenttype"), escape(Marks.visible(key.contentType())));
            properties.put(dav("getetag"), EntityTags.of(key.version()));
        } else {
            properties.put(dav("resourcetype"), "<D:collection/>");
            properties.put(dav("getlastmodified"), HttpDate.format(now));
        }
        return properties;
    }

    private static QName dav(String name) {
        return new QName(PropertyRequest.DAV, name);
    }

    /** The parser has verified that the local part is an XML name. */
    private static String element(QName name, String content) {
        String namespace = name.getNamespaceURI();
        String tag = switch (namespace) {
            case PropertyRequest.DAV -> "D:";
            case XMLConstants.XML_NS_URI -> "xml:";
            default -> "";
        } + name.getLocalPart();
        String declaration = tag.equals(name.getLocalPart()) ? " xmlns=\"" + escape(namespace) + "\"" : "";
        return "<" + tag + declaration + (content.isEmpty() ? "/>" : ">" + content + "</" + tag + ">");
    }

    private static String propertyStatus(CharSequence properties, String status) {
        return properties.isEmpty()
                ? ""
                : "<D:propstat><D:prop>" + properties + "</D:prop><D:status>HTTP/1.1 " + status
                        + "</D:status></D:propstat>";
    }

    private static String escape(String text) {
        return HtmlUtils.htmlEscape(NOT_XML.matcher(text).replaceAll("\uFFFD"), StandardCharsets.UTF_8.name());
    }

    private void write(String text) throws IOException {
        out.write(text.getBytes(StandardCharsets.UTF_8));
    }
}
