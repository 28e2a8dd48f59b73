package io.kadmos.service.document;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import io.kadmos.access.Authenticator;
import io.kadmos.dht.node.NodeAccess;
import io.kadmos.dht.record.AccessDocument;
import io.kadmos.dht.text.Counts;
import io.kadmos.service.policy.Policies;

/**
 * Puts this node's copy of the stored tokens and policies in force. Stored policies replace those of the file. Parsing
 * is too slow for the event loop, so another thread does it, or else the first request that notices the change.
 * Thread-safe.
 */
public final class AccessInForce {

    private static final Logger LOG = LoggerFactory.getLogger(AccessInForce.class);
    private static final int WARNING_PERCENT = 50;

    private final NodeAccess access;
    private final Optional<Authenticator> authenticator;
    private final Consumer<Policies> enforcer;
    /** Set last, so a thread that finds the current copy here may rely on it without the lock. */
    private volatile AccessDocument handled = AccessDocument.EMPTY;
    private volatile boolean isReadable = true;
    private volatile Optional<Policies> ofFile = Optional.empty();
    private volatile Optional<Policies> stored = Optional.empty();
    private Policies enforced = Policies.NONE;

    /** Passes each change of the policies to the enforcer. */
    public AccessInForce(NodeAccess access, Optional<Authenticator> authenticator, Consumer<Policies> enforcer) {
        this.access = access;
        this.authenticator = authenticator;
        this.enforcer = enforcer;
    }

    /** Installs the saved copy of a node that has started, and every later one. */
    public void start(Duration pollInterval) {
        access.startPolling(pollInterval, () -> Thread.ofVirtual().name("access-install").start(this::installCopy));
        installCopy();
    }

    /** Returns when the node's current copy is in force, unless it is not {@link #isReadable readable}. */
    @SuppressWarnings("ReferenceEquality") // every request checks this
    void installCopy() {
        if (access.inForce() != handled) {
            synchronized (this) {
                AccessDocument current = access.inForce();
                if (current != handled) {
                    install(current);
                    handled = current;
                }
            }
        }
    }

    /** False if a later version has stored an option that this version lacks. */
    boolean isReadable() {
        return isReadable;
    }

    private void install(AccessDocument document) {
        try {
            AccessContent content = AccessContent.of(document);
            authenticator.ifPresent(each -> each.replaceStored(content.entries(), document.revoked().keySet()));
            Optional<Policies> before = stored;
            stored = content.policies().map(Policies::parse);
            if (!stored.equals(before)) {
                enforce();
            }
            isReadable = true;
            LOG.info("the stored tokens and policies are in force: tokens={} revoked={} {}", content.tokens().size(),
                    document.revoked().size(), stored.map(Policies::toString).orElse("policies=none"));
            sizeWarnings().forEach(LOG::warn);
        } catch (IllegalArgumentException e) {
            isReadable = false;
            LOG.warn("this node rejects requests until it is upgraded, because it cannot read the stored tokens and"
                    + " policies: {}", e.getMessage());
        }
    }

    /** Takes the policies of this node's file, which apply while the cluster stores none. */
    public synchronized void replaceFile(Policies policies) {
        ofFile = Optional.of(policies);
        enforce();
    }

    private void enforce() {
        Policies next = stored.or(() -> ofFile).orElse(Policies.NONE);
        if (!next.equals(enforced)) {
            enforcer.accept(next);
            enforced = next;
        }
        policyFileWarnings().forEach(each -> LOG.warn("kadmos.policies.file: {}", each));
    }

    Optional<Policies> filePolicies() {
        return ofFile;
    }

    /** Revocations are permanent, so an operator must learn of the limit long before it is reached. */
    public List<String> sizeWarnings() {
        AccessDocument document = access.document();
        int percent = 100 * document.encode().length / AccessDocument.MAX_EDITED_BYTES;
        return percent < WARNING_PERCENT
                ? List.of()
                : List.of("the cluster's stored tokens, policies and "
                        + Counts.of(document.revoked().size(), "revocation") + " use "
                        + percent + "% of their space, and at 100% no token can be added. Only a new cluster starts"
                        + " without the revocations, so let short-lived tokens expire instead (--expires)");
    }

    /** Reports a policies file whose content is not in force. */
    public List<String> policyFileWarnings() {
        return stored.isPresent() && ofFile.isPresent() && !stored.equals(ofFile)
                ? List.of("the file has no effect, because the cluster stores other policies; to keep those,"
                        + " overwrite the file with the output of kadmos policy get. Delete the file only together"
                        + " with the setting")
                : List.of();
    }
}
