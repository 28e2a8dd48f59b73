package io.kadmos.http.webdav;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import javax.xml.XMLConstants;
import javax.xml.namespace.QName;
import javax.xml.parsers.DocumentBuilder;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import org.w3c.dom.Element;
import org.w3c.dom.Node;
import org.xml.sax.SAXException;
import org.xml.sax.helpers.DefaultHandler;

import io.kadmos.dht.record.Bytes;
import io.kadmos.problem.Problem;
import io.kadmos.problem.Problem.Kind;

/**
 * The body of a PROPFIND or PROPPATCH (RFC 4918 §14.19, §14.20).
 *
 * @param names the requested properties; empty for all
 * @param withValues false if the client asks only which properties exist
 */
record PropertyRequest(List<QName> names, boolean withValues) {

    static final String DAV = "DAV:";

    static final PropertyRequest ALL = new PropertyRequest(List.of(), true);
    /** The response repeats the names for each key. */
    private static final int MAX_NAME_CHARACTERS = 8192;

    /**
     * Parses a body; an empty one requests all properties.
     *
     * @throws Problem if it is invalid
     */
    static PropertyRequest parse(Bytes body) {
        if (body.length() == 0) {
            return ALL;
        }
        Element root = read(body);
        for (Element child : isDav(root, "propfind") ? children(root) : List.<Element>of()) {
            if (isDav(child, "allprop")) {
                return ALL;
            } else if (isDav(child, "propname")) {
                return new PropertyRequest(List.of(), false);
            } else if (isDav(child, "prop")) {
                return new PropertyRequest(names(children(child)), true);
            }
        }
        throw new Problem(Kind.BAD_REQUEST, "the body of PROPFIND must be empty, or a propfind element of the namespace"
                + " DAV: that contains allprop, propname or prop");
    }

    /**
     * The properties that a PROPPATCH sets or removes.
     *
     * @throws Problem if the body is invalid
     */
    static PropertyRequest parseUpdate(Bytes body) {
        Element root = read(body);
        List<Element> changed = children(root).stream().flatMap(action -> children(action).stream())
                .filter(each -> isDav(each, "prop")).flatMap(prop -> children(prop).stream()).toList();
        if (!isDav(root, "propertyupdate") || changed.isEmpty()) {
            throw new Problem(Kind.BAD_REQUEST, "the body of PROPPATCH must be a propertyupdate element of the"
                    + " namespace DAV: that sets or removes a property");
        }
        return new PropertyRequest(names(changed), false);
    }

    private static List<QName> names(List<Element> properties) {
        List<QName> names = properties.stream().map(each -> new QName(each.getNamespaceURI(), each.getLocalName()))
                .distinct().toList();
        if (names.stream().mapToInt(name -> name.toString().length()).sum() > MAX_NAME_CHARACTERS) {
            throw new Problem(Kind.BAD_REQUEST, "the property names of a request, with their namespaces, must have at"
                    + " most " + MAX_NAME_CHARACTERS + " characters in total");
        }
        return names;
    }

    /** Without a document type declaration, a document can neither define nor load entities. */
    private static Element read(Bytes body) {
        try {
            DocumentBuilderFactory factory = DocumentBuilderFactory.newDefaultNSInstance();
            factory.setFeature(XMLConstants.FEATURE_SECURE_PROCESSING, true);
            factory.setFeature("http://apache.org/xml/features/disallow-doctype-decl", true);
            DocumentBuilder parser = factory.newDocumentBuilder();
            parser.setErrorHandler(new DefaultHandler()); // the parser's own handler prints to standard error
            return parser.parse(new ByteArrayInputStream(body.array())).getDocumentElement();
        } catch (SAXException | IOException e) {
            throw new Problem(Kind.BAD_REQUEST, "the request body must be well-formed XML without a DOCTYPE: "
                    + e.getMessage());
        } catch (ParserConfigurationException e) {
            throw new IllegalStateException("the JDK's XML parser lacks a feature", e);
        }
    }

    private static boolean isDav(Element element, String name) {
        return DAV.equals(element.getNamespaceURI()) && name.equals(element.getLocalName());
    }

    private static List<Element> children(Element parent) {
        List<Element> children = new ArrayList<>();
        for (Node child = parent.getFirstChild(); child != null; child = child.getNextSibling()) {
            if (child instanceof Element element) {
                children.add(element);
            }
        }
        return children;
    }
}
