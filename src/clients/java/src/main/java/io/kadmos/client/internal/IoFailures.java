package io.kadmos.client.internal;

import java.io.IOException;
import java.net.ConnectException;
import java.net.http.HttpConnectTimeoutException;
import java.nio.channels.UnresolvedAddressException;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;

/** What the exception of a failed attempt means. */
final class IoFailures {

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
        if (failure instanceof SSLException) {
            return ClientFailure.describe(root).contains("plaintext connection")
                    ? "the port does not use TLS, so the URL must begin with http://"
                    : "TLS failed (see " + names.tls() + "): " + ClientFailure.describe(root);
        }
        return failure instanceof ConnectException
                ? "cannot connect (is a node running there?)"
                : ClientFailure.describe(failure);
    }
}
