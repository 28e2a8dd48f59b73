package io.kadmos.http.kv;

import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.Optional;

import io.kadmos.dht.record.Body;
import io.kadmos.dht.record.Manifest;
import io.kadmos.http.LargeValues;
import io.kadmos.http.Operations;
import io.kadmos.http.connection.ServedConnection;
import io.kadmos.http.problem.Problem;

/**
 * Sends a small or large value as the body of a response. The status and the content headers are set only when the
 * first bytes are available, so an unreadable value gets a problem response. A later failure breaks the connection.
 * For one response; not thread-safe.
 */
final class ResponseBody {

    private final Body body;
    private final Representation representation;
    private final HttpServletRequest request;
    private final HttpServletResponse response;
    private boolean hasBegun;

    /** Reads a range of a large value. */
    @FunctionalInterface
    interface Downloads {

        void read(Manifest manifest, ByteRange range, LargeValues.Sink sink, Runnable progress) throws IOException;

        static Downloads of(LargeValues large, Operations traced) {
            return (manifest, range, sink, progress) -> large.read(manifest, range.start(), range.end(), sink, traced,
                    progress);
        }
    }

    ResponseBody(Body body, HttpServletRequest request, HttpServletResponse response) {
        this.body = body;
        this.representation = Representation.of(body);
        this.request = request;
        this.response = response;
    }

    int length() {
        return representation.length();
    }

    /** Sends the whole value. */
    void send(int status, Downloads downloads) throws IOException {
        send(status, new ByteRange(0, length()), downloads);
    }

    void send(int status, ByteRange range, Downloads downloads) throws IOException {
        Optional<Manifest> manifest = Manifest.of(body);
        if (request.getMethod().equals("HEAD")) {
            begin(status, range);
        } else if (manifest.isEmpty()) {
            begin(status, range);
            write(body.value().array(), range.start(), range.end() - range.start());
        } else {
            download(manifest.get(), status, range, downloads);
        }
    }

    private void download(Manifest manifest, int status, ByteRange range, Downloads downloads) throws IOException {
        try {
            downloads.read(manifest, range, (bytes, offset, length) -> {
                if (!hasBegun) {
                    begin(status, range);
                }
                write(bytes, offset, length);
            }, ServedConnection.renewal(request));
        } catch (Problem problem) {
            if (!hasBegun) {
                throw problem;
            }
            response.flushBuffer();
            ServedConnection.abortResponse(request);
        }
    }

    private void begin(int status, ByteRange range) {
        hasBegun = true;
        response.setStatus(status);
        if (status == HttpServletResponse.SC_PARTIAL_CONTENT) {
            response.setHeader("Content-Range", range.contentRange(length()));
        }
        ServedConnection.setExactContentType(request, representation.contentType());
        if (!representation.contentEncoding().isEmpty()) {
            response.setHeader("Content-Encoding", representation.contentEncoding());
        }
        response.setContentLength(range.end() - range.start());
    }

    /** Writes in slices, each of which restarts the time limit of the response. */
    private void write(byte[] bytes, int offset, int length) throws IOException {
        for (int sent = 0; sent < length; sent += RequestBody.PROGRESS_BYTES) {
            if (sent > 0) {
                ServedConnection.renewal(request).run();
            }
            response.getOutputStream().write(bytes, offset + sent, Math.min(RequestBody.PROGRESS_BYTES, length - sent));
        }
    }
}
