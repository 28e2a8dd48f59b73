package io.kadmos.http.webdav;

import jakarta.servlet.http.HttpServletRequest;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import javax.xml.XMLConstants;
import javax.xml.namespace.QName;
import javax.xml.stream.XMLOutputFactory;
import javax.xml.stream.XMLStreamException;
import javax.xml.stream.XMLStreamWriter;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpStatus;
import org.springframework.web.util.UriUtils;

import io.kadmos.dht.record.Marks;
import io.kadmos.dht.register.RangePage.Entry;
import io.kadmos.dht.register.RangePage.Found;
import io.kadmos.http.common.EntityTags;
import io.kadmos.http.common.KeyPath;
import io.kadmos.http.problem.ProxyPrefix;
import io.kadmos.http.problem.UserAgents;
import io.kadmos.problem.Problem;

/** Writes a 207 response (RFC 4918 §13), one key or folder at a time. Not thread-safe. */
final class MultiStatus {

    private static final DateTimeFormatter HTTP_DATE = DateTimeFormatter
            .ofPattern("EEE, dd MMM yyyy HH:mm:ss 'GMT'", Locale.ROOT).withZone(ZoneOffset.UTC);
    private static final QName RESOURCE_TYPE = dav("resourcetype");
    /** Characters that XML 1.0 cannot represent, even as references. */
    private static final Pattern NOT_XML = Pattern.compile("[\\x00-\\x08\\x0B\\x0C\\x0E-\\x1F\\uFFFE\\uFFFF]");

    private final PropertyRequest wanted;
    private final Links links;
    private final OutputStream out;
    private @Nullable XMLStreamWriter writer;
    private final Instant now = Instant.now();

    /** Makes the {@code href} of an entry inside {@code folder}, which the client reaches at {@code path}. */
    record Links(String folder, String path) {

        /**
         * rclone skips entries outside the path that it requested, and then deletes the local files of what seems an
         * empty folder. It resolves relative references, which are right even if a proxy does not send its prefix.
         * Other clients may require absolute paths (RFC 4918 §8.3).
         */
        static Links of(String name, KeyPath paths, HttpServletRequest request) {
            return UserAgents.isRclone(request) && request.getRequestURI().endsWith("/")
                    ? new Links(name, "./")
                    : new Links("", ProxyPrefix.checked(request) + paths.prefix());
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
        return writer == null;
    }

    void add(Entry entry) throws IOException {
        Map<QName, String> properties = properties(entry);
        Map<QName, String> found = new LinkedHashMap<>();
        Map<QName, String> missing = new LinkedHashMap<>();
        for (QName name : wanted.names().isEmpty() ? properties.keySet() : wanted.names()) {
            String value = properties.get(name);
            (value == null ? missing : found).put(name, value != null && wanted.withValues() ? value : "");
        }
        response(entry.name(), xml -> {
            propertyStatus(xml, found, HttpStatus.OK);
            propertyStatus(xml, missing, HttpStatus.NOT_FOUND);
        });
    }

    /** Reports that a request failed for one key of a folder. */
    void addFailure(String name, Problem problem) throws IOException {
        response(name, xml -> {
            status(xml, HttpStatus.valueOf(problem.status()));
            element(xml, dav("responsedescription"), String.valueOf(problem.getMessage()));
        });
    }

    /** Reports that none of the properties can be changed. */
    void addRefusal(String name) throws IOException {
        Map<QName, String> refused = new LinkedHashMap<>();
        wanted.names().forEach(each -> refused.put(each, ""));
        response(name, xml -> propertyStatus(xml, refused, HttpStatus.FORBIDDEN));
    }

    void flush() throws IOException {
        write(XMLStreamWriter::flush);
    }

    void end() throws IOException {
        write(xml -> {
            xml.writeEndDocument();
            xml.flush();
        });
    }

    /** The properties of an entry, as text. A folder has no time of its own, but clients require one. */
    private Map<QName, String> properties(Entry entry) {
        Map<QName, String> properties = new LinkedHashMap<>();
        String name = entry instanceof Found || entry.name().isEmpty()
                ? entry.name()
                : entry.name().substring(0, entry.name().length() - 1);
        properties.put(dav("displayname"), name.substring(name.lastIndexOf('/') + 1));
        if (entry instanceof Found key) {
            properties.put(RESOURCE_TYPE, "");
            properties.put(dav("getlastmodified"),
                    HTTP_DATE.format(Marks.parse(key.contentType()).fileTime().orElse(key.version().time())));
            properties.put(dav("getcontentlength"), Long.toString(key.bytes()));
            properties.put(dav("getcontenttype"), Marks.parse(key.contentType()).visible());
            properties.put(dav("getetag"), EntityTags.of(key.version()));
        } else {
            properties.put(RESOURCE_TYPE, "collection");
            properties.put(dav("getlastmodified"), HTTP_DATE.format(now));
        }
        return properties;
    }

    private static QName dav(String name) {
        return new QName(PropertyRequest.DAV, name);
    }

    private interface Part {

        void writeTo(XMLStreamWriter xml) throws XMLStreamException;
    }

    private void response(String name, Part content) throws IOException {
        write(xml -> {
            xml.writeStartElement(PropertyRequest.DAV, "response");
            element(xml, dav("href"), links.href(name));
            content.writeTo(xml);
            xml.writeEndElement();
            xml.writeCharacters("\n");
        });
    }

    private static void propertyStatus(XMLStreamWriter xml, Map<QName, String> properties, HttpStatus status)
            throws XMLStreamException {
        if (!properties.isEmpty()) {
            xml.writeStartElement(PropertyRequest.DAV, "propstat");
            xml.writeStartElement(PropertyRequest.DAV, "prop");
            for (Map.Entry<QName, String> each : properties.entrySet()) {
                element(xml, each.getKey(), each.getValue());
            }
            xml.writeEndElement();
            status(xml, status);
            xml.writeEndElement();
        }
    }

    private static void status(XMLStreamWriter xml, HttpStatus status) throws XMLStreamException {
        element(xml, dav("status"), "HTTP/1.1 " + status.value() + " " + status.getReasonPhrase());
    }

    /** The parser has verified that the local part is an XML name. */
    private static void element(XMLStreamWriter xml, QName name, String text) throws XMLStreamException {
        if (List.of(PropertyRequest.DAV, XMLConstants.XML_NS_URI).contains(name.getNamespaceURI())) {
            xml.writeStartElement(name.getNamespaceURI(), name.getLocalPart());
        } else {
            xml.writeStartElement(name.getLocalPart());
            xml.writeDefaultNamespace(NOT_XML.matcher(name.getNamespaceURI()).replaceAll("\uFFFD"));
        }
        if (name.equals(RESOURCE_TYPE) && !text.isEmpty()) {
            xml.writeEmptyElement(PropertyRequest.DAV, text);
        } else {
            xml.writeCharacters(NOT_XML.matcher(text).replaceAll("\uFFFD"));
        }
        xml.writeEndElement();
    }

    private void write(Part part) throws IOException {
        try {
            if (writer == null) {
                writer = XMLOutputFactory.newDefaultFactory()
                        .createXMLStreamWriter(new BufferedWriter(new OutputStreamWriter(out, StandardCharsets.UTF_8)));
                writer.writeStartDocument("utf-8", "1.0");
                writer.writeStartElement("D", "multistatus", PropertyRequest.DAV);
                writer.writeNamespace("D", PropertyRequest.DAV);
            }
            part.writeTo(writer);
        } catch (XMLStreamException e) {
            throw e.getCause() instanceof IOException cause ? cause : new IOException(e);
        }
    }
}
