package io.kadmos.cli.sync;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

import io.kadmos.cli.common.Failure;
import io.kadmos.cli.common.Probes;
import io.kadmos.client.internal.KeyListing;
import io.kadmos.client.internal.Nodes;

/**
 * The part of a history that has the copies of one key, or of all keys below a prefix.
 *
 * @param subject the key, or the prefix with its final slash
 * @param keep null if the node does not state it
 * @param maxBytes 0 if the history has no {@code max-size}
 */
record HistoryFolder(Nodes nodes, String subject, String folder, @Nullable Duration keep, long maxBytes) {

    private static final Pattern KEEP = Pattern.compile("keep=(\\d{1,12})");
    private static final Pattern MAX_SIZE = Pattern.compile("max-size=(\\d{1,18})");
    /** The end of the folder of a key that is too long for the names of its copies. */
    private static final Pattern HASH = Pattern.compile("~[0-9a-f]{40}/$");
    private static final int HASH_BYTES = 42;

    static HistoryFolder of(Nodes nodes, String subject) {
        return Probes.headers(nodes, subject, response -> {
            String header = response.header("Kadmos-History");
            if (header == null) {
                throw new Failure("no policy keeps a history of " + subject + "; see kadmos usage");
            }
            String folder = URLDecoder.decode(header, StandardCharsets.UTF_8);
            String limits = Objects.requireNonNullElse(response.header("Kadmos-History-Limits"), "");
            Matcher keep = KEEP.matcher(limits);
            Matcher size = MAX_SIZE.matcher(limits);
            return new HistoryFolder(nodes, subject, folder.endsWith("//") ? withoutSlash(folder) : folder,
                    keep.find() ? Duration.ofSeconds(Long.parseLong(keep.group(1))) : null,
                    size.find() ? Long.parseLong(size.group(1)) : 0);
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
    List<ArchivedCopy> copies() {
        if (!Probes.isReadable(nodes, folder)) {
            throw new Failure("cannot read " + folder + ": the token must have the permission read for all of it");
        }
        List<ArchivedCopy> copies = new ArrayList<>();
        KeyListing.forEach(nodes, folder,
                entry -> ArchivedCopy.of(entry).filter(copy -> contains(copy.folder())).ifPresent(copies::add));
        return copies;
    }

    /** Whether the folder of a key belongs to the subject. That of {@code a} is also that of the prefix {@code a/}. */
    boolean contains(String ofKey) {
        return isOfPrefix() != ofKey.equals(folder);
    }

    /** The key whose copies are in a folder. A hash replaces the end of a {@linkplain #startOfKey shortened} key. */
    String keyOf(String ofKey) {
        return isOfPrefix() ? subject + withoutSlash(ofKey.substring(folder.length())) : subject;
    }

    /** The start of a key below the prefix, if its folder has no space for all of the key. */
    Optional<String> startOfKey(String ofKey) {
        Matcher hash = HASH.matcher(subject + ofKey.substring(folder.length()));
        return isOfPrefix() && hash.find() ? Optional.of(hash.replaceFirst("")) : Optional.empty();
    }
}
