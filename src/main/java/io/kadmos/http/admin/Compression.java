package io.kadmos.http.admin;

import jakarta.servlet.http.HttpServletRequest;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.StringReader;
import java.net.SocketTimeoutException;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.apache.tomcat.util.http.parser.AcceptEncoding;

import io.kadmos.problem.Problem;
import io.kadmos.problem.Problem.Kind;

/**
 * Negotiates gzip compression for backups (RFC 9110 §8.4, §12.5.3). Only gzip is supported, because every client has
 * it. Stateless.
 */
final class Compression {

    static final String GZIP = "gzip";

    private static final int BUFFER_BYTES = 1 << 16;
    private static final String ALIAS = "x-gzip";
    private static final String IDENTITY = "identity";

    private Compression() {}

    /** Whether the client accepts gzip and does not prefer identity. */
    static boolean isAsked(HttpServletRequest request) throws IOException {
        String header = elements(request, "Accept-Encoding").collect(Collectors.joining(","));
        Map<String, Double> weights = AcceptEncoding.parse(new StringReader(header)).stream()
                .collect(Collectors.toMap(AcceptEncoding::getEncoding, AcceptEncoding::getQuality, Math::max));
        double gzip = weights.getOrDefault(GZIP, weights.getOrDefault(ALIAS, 0.0));
        return gzip > 0 && gzip >= weights.getOrDefault(IDENTITY, 0.0);
    }

    /** A stream that compresses; what was written to it before a flush can be read by the client. */
    static OutputStream compress(OutputStream plain) throws IOException {
        return new GZIPOutputStream(plain, BUFFER_BYTES, true);
    }

    /**
     * The plain bytes of a request's body, decompressed as they are read: never more than a buffer of them is in
     * memory.
     *
     * @throws Problem if the body has another coding, or is not what it says
     */
    static InputStream plain(HttpServletRequest request) throws IOException {
        List<String> codings = elements(request, "Content-Encoding").filter(each -> !each.equals(IDENTITY)).toList();
        if (codings.isEmpty()) {
            return request.getInputStream();
        }
        if (codings.size() > 1 || !(codings.getFirst().equals(GZIP) || codings.getFirst().equals(ALIAS))) {
            throw new Problem(Kind.UNSUPPORTED_MEDIA_TYPE, "the body must be uncompressed or have"
                    + " Content-Encoding: gzip")
                    .withHeader("Accept-Encoding", GZIP);
        }
        try {
            return new GZIPInputStream(new UntilItsEnd(request.getInputStream()), BUFFER_BYTES);
        } catch (SocketTimeoutException e) {
            throw e;
        } catch (IOException e) {
            throw new Problem(Kind.BAD_REQUEST, "Content-Encoding is gzip, but the body is not valid gzip data");
        }
    }

    private static Stream<String> elements(HttpServletRequest request, String header) {
        return Collections.list(request.getHeaders(header)).stream().flatMap(each -> Stream.of(each.split(",")))
                .map(each -> each.strip().toLowerCase(Locale.ROOT)).filter(each -> !each.isEmpty());
    }

    /**
     * Always reports available bytes. The decompressor checks between gzip members, and would mistake a network pause
     * for the end of the stream.
     */
    private static final class UntilItsEnd extends FilterInputStream {

        UntilItsEnd(InputStream in) {
            super(in);
        }

        @Override
        public int available() throws IOException {
            return Math.max(1, super.available());
        }
    }
}
