package io.kadmos.client.internal;

import java.io.EOFException;
import java.io.IOException;
import java.net.ConnectException;
import java.net.http.HttpConnectTimeoutException;
import java.nio.channels.UnresolvedAddressException;
import java.util.regex.Pattern;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;

/** What the exception of a failed attempt means. */
final class IoFailures {

    /** The JDK has no exception types for these cases. */
    private static final Pattern CLOSED = Pattern.compile("(?i)connection reset|broken pipe|forcibly closed"
            + "|header parser received no bytes|remote host (terminated|closed)");

    private IoFailures() {}

    static boolean isNotApplied(IOException failure, Attempt attempt) {
        return failure instanceof ConnectException || failure instanceof HttpConnectTimeoutException
                || failure instanceof SSLHandshakeException
                || (failure instanceof Attempt.Abandoned && attempt.retryWindow() == null)
                || (failure instanceof Response.Unavailable unavailable && unavailable.isNotApplied());
    }

    static String describe(IOException failure, OptionNames names) {
        Throwable root = failure;
        while (root.getCause() != null) {
            root = root.getCause();
        }
        if (root instanceof UnresolvedAddressException) {
            return "unknown host";
        }
        if (isClosedByNode(failure, root)) {
            return failure instanceof SSLHandshakeException
                    ? "the node closed the connection during the TLS handshake"
                    : "the node closed the connection";
        }
        if (failure instanceof SSLException) {
            return ClientFailure.describe(root).contains("plaintext connection")
                    ? "the port does not use TLS, so the URL must begin with http://"
                    : "TLS failed (see " + names.tls() + "): " + ClientFailure.describe(root);
        }
        return failure instanceof ConnectException
                ? "cannot connect (is a node running there?)"
                : ClientFailure.describe(failure);
    }

    /** The client's own {@link EOFException}s have no cause, and a message that says more. */
    private static boolean isClosedByNode(IOException failure, Throwable root) {
        return !(failure instanceof ConnectException)
                && ((root instanceof EOFException && failure.getCause() != null)
                        || CLOSED.matcher(ClientFailure.describe(root)).find());
    }
}
