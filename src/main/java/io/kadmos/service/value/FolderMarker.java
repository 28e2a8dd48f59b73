package io.kadmos.service.value;

import java.util.HexFormat;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.Version;

/**
 * The state of an unfinished COPY or MOVE, which the marker of its destination holds in its content type.
 *
 * @param source the hash of the source folder's name
 * @param since keys of the destination with an older version are those that the transfer replaces; null if unknown
 * @param writer identifies the process that wrote the marker. A restore gives all keys new versions, which another
 *     process may take from a slower clock, so {@code since} holds only while the marker has a version of this process
 */
public record FolderMarker(String source, boolean isMove, @Nullable Version since, int writer) {

    /** The content type of a marker without a state. */
    public static final String TYPE = "httpd/unix-directory";

    private static final Pattern FORM = Pattern
            .compile(TYPE + ";from=([0-9a-f]{40})-(move|copy)(?:;since=([0-9a-f]{32});by=([0-9a-f]{8}))?");

    public static FolderMarker of(Key source, boolean isMove) {
        return new FolderMarker(source.id().hex(), isMove, null, 0);
    }

    /** The state in a stored content type; empty if there is none. */
    public static Optional<FolderMarker> parse(String contentType) {
        Matcher form = FORM.matcher(contentType);
        if (!form.lookingAt()) {
            return Optional.empty();
        }
        boolean hasAge = form.group(3) != null;
        return Optional.of(new FolderMarker(form.group(1), form.group(2).equals("move"),
                hasAge ? Version.parse(form.group(3)).orElseThrow() : null,
                hasAge ? HexFormat.fromHexDigits(form.group(4)) : 0));
    }

    public boolean isFrom(Key folder) {
        return source.equals(folder.id().hex());
    }

    /** The same state with an age, for the process that wrote the version {@code own}. */
    public FolderMarker replacingOlderThan(@Nullable Version age, Version own) {
        return new FolderMarker(source, isMove, age, writerOf(own));
    }

    /** The age, if the marker that has this version is still the one that the transfer wrote. */
    public @Nullable Version provenSince(Version ofMarker) {
        return writer == writerOf(ofMarker) ? since : null;
    }

    public String contentType() {
        return TYPE + ";from=" + source + (isMove ? "-move" : "-copy")
                + (since == null ? "" : ";since=" + since.text() + ";by=" + HexFormat.of().toHexDigits(writer));
    }

    private static int writerOf(Version version) {
        return (int) (version.writer() >>> Integer.SIZE);
    }
}
