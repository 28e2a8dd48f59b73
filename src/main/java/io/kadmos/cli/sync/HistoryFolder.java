package io.kadmos.cli.sync;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

import io.kadmos.cli.common.Failure;
import io.kadmos.client.internal.KeyListing;
import io.kadmos.client.internal.Nodes;
import io.kadmos.client.internal.Request;

/**
 * The part of a history that has the copies of one key, or of all keys below a prefix.
 *
 * @param subject the key, or the prefix with its final slash
 * @param keep null if the node does not state it
 * @param isTrimmed whether the history has a {@code max-size}
 */
record HistoryFolder(Nodes nodes, String subject, String folder, @Nullable Duration keep, boolean isTrimmed) {

    private static final Pattern KEEP = Pattern.compile("keep=(\\d{1,12})");
    /** The end of the folder of a key that is too long for the names of its copies. */
    private static final Pattern HASH = Pattern.compile("~[0-9a-f]{40}/$");
    private static final int HASH_BYTES = 42;
    private static final Duration TOLERANCE = Duration.ofSeconds(1);

    /** Reads the headers of the key without its value. Unlike HEAD, this gets the details of an error. */
    static HistoryFolder of(Nodes nodes, String subject) {
        return nodes.send(Request.ofKey("GET", subject).header("If-None-Match", "*"), response -> {
            String header = (response.status() == 304 || response.isAbsent() ? response : response.successful())
                    .header("Kadmos-History");
            if (header == null) {
                throw new Failure("no policy keeps a history of " + subject + "; see kadmos usage");
            }
            String folder = URLDecoder.decode(header, StandardCharsets.UTF_8);
            String limits = Objects.requireNonNullElse(response.header("Kadmos-History-Limits"), "");
            Matcher keep = KEEP.matcher(limits);
            return new HistoryFolder(nodes, subject, folder.endsWith("//") ? withoutSlash(folder) : folder,
                    keep.find() ? Duration.ofSeconds(Long.parseLong(keep.group(1))) : null,
                    limits.contains("max-size="));
        });
    }

    private static String withoutSlash(String folder) {
        return folder.substring(0, folder.length() - 1);
    }

    /** Whether the folder has the copies of keys below the subject. */
    boolean isOfPrefix() {
        return subject.endsWith("/") && !HASH.matcher(folder).find();
    }

    /**
     * Asks the node whether the folder also has the copies of the longest keys below the subject. Their hash can
     * replace the end of a long prefix too.
     */
    boolean probeCoversLongKeys() {
        return of(nodes, subject + "x".repeat(HASH_BYTES)).folder().startsWith(folder);
    }

    /** Lists the copies, those of each key oldest first. */
    void forEach(Consumer<ArchivedCopy> copies) {
        if (!PrefixSide.isReadable(nodes, folder)) {
            throw new Failure("cannot read " + folder + ": the token must have the permission read for all of it");
        }
        KeyListing.forEach(nodes, folder, entry -> ArchivedCopy.of(entry)
                .filter(copy -> isOfPrefix() || copy.folder().equals(folder)).ifPresent(copies));
    }

    /** The key of a copy. A hash replaces the end of a {@linkplain #shortenedKeyOf shortened} key. */
    String keyOf(ArchivedCopy copy) {
        String below = copy.folder().substring(folder.length());
        return below.isEmpty() ? subject : subject + withoutSlash(below);
    }

    /** The start of the key of a copy whose name has no space for all of the key. */
    Optional<String> shortenedKeyOf(ArchivedCopy copy) {
        Matcher hash = HASH.matcher(subject + copy.folder().substring(folder.length()));
        return hash.find() ? Optional.of(hash.replaceFirst("")) : Optional.empty();
    }

    /**
     * Whether a copy was written by a restore. A restore keeps the expiry, so that the copy lives for less than
     * {@code keep}. A life of whole hours stems from an earlier, shorter {@code keep}.
     */
    boolean isRestored(ArchivedCopy copy) {
        if (keep == null || !copy.entry().has("expiresAt")) {
            return false;
        }
        Duration life = Duration.between(copy.copiedAt(), expiry(copy)).plus(TOLERANCE);
        return life.compareTo(keep) < 0
                && life.minusHours(life.toHours()).compareTo(TOLERANCE.multipliedBy(2)) > 0;
    }

    /** Whether the life of a copy fits neither an original under the present {@code keep} nor a restored copy. */
    boolean hasUnclearOrigin(ArchivedCopy copy) {
        return keep != null && copy.entry().has("expiresAt") && !isRestored(copy)
                && Duration.between(copy.copiedAt(), expiry(copy)).minus(keep).abs().compareTo(TOLERANCE) > 0;
    }

    /** When the value stopped being current. */
    Instant replacedAt(ArchivedCopy copy) {
        return isRestored(copy) ? expiry(copy).minus(keep) : copy.copiedAt();
    }

    private static Instant expiry(ArchivedCopy copy) {
        return Instant.parse(copy.entry().text("expiresAt"));
    }
}
