package io.kadmos.service.value;

import java.util.HexFormat;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.Version;

/**
 * The state of an unfinished COPY or MOVE of a folder.
 *
 * <p>The <i>marker</i> of a WebDAV folder is an empty key whose name ends with a slash. A transfer of a folder is not
 * atomic, so it notes its role and the other folder in the content type of the markers, as in
 * {@code httpd/unix-directory;from=HASH-move}. A repeated request can then tell its own partial result from a folder
 * that it must not touch.
 *
 * @param other the hash of the name of the folder at the other end
 * @param since keys of the destination with an older version are those that the transfer replaces; null if unknown
 * @param writer identifies the process that wrote the marker. A restore gives all keys new versions, which another
 *     process may take from a slower clock, so {@code since} holds only while the marker has a version of this process
 */
public record FolderMarker(Role role, String other, @Nullable Version since, int writer) {

    /** The content type of a marker without a state. */
    public static final String TYPE = "httpd/unix-directory";

    private static final Pattern FORM = Pattern
            .compile(TYPE + ";(from|to)=([0-9a-f]{40})-(move|copy)(?:;since=([0-9a-f]{32});by=([0-9a-f]{8}))?");

    /** What the folder is to the transfer. */
    public enum Role {
        COPY_DESTINATION, MOVE_DESTINATION, MOVE_SOURCE
    }

    public static FolderMarker of(Role role, Key other) {
        return new FolderMarker(role, other.id().hex(), null, 0);
    }

    /** The state in a stored content type; empty if there is none. */
    public static Optional<FolderMarker> parse(String contentType) {
        Matcher form = FORM.matcher(contentType);
        if (!form.lookingAt()) {
            return Optional.empty();
        }
        Role ofDestination = form.group(3).equals("move") ? Role.MOVE_DESTINATION : Role.COPY_DESTINATION;
        boolean hasAge = form.group(4) != null;
        return Optional
                .of(new FolderMarker(form.group(1).equals("to") ? Role.MOVE_SOURCE : ofDestination, form.group(2),
                        hasAge ? Version.parse(form.group(4)).orElseThrow() : null,
                        hasAge ? HexFormat.fromHexDigits(form.group(5)) : 0));
    }

    /** Whether the folder holds one half of the files of a move. */
    public boolean isOfMove() {
        return role != Role.COPY_DESTINATION;
    }

    public boolean is(Role wanted, Key otherFolder) {
        return role == wanted && other.equals(otherFolder.id().hex());
    }

    /** The same state with an age, for the process that wrote the version {@code own}. */
    public FolderMarker replacingOlderThan(Version age, Version own) {
        return new FolderMarker(role, other, age, writerOf(own));
    }

    public FolderMarker withoutAge() {
        return new FolderMarker(role, other, null, 0);
    }

    /** The age, if the marker that has this version is still the one that the transfer wrote. */
    public @Nullable Version provenSince(Version ofMarker) {
        return writer == writerOf(ofMarker) ? since : null;
    }

    public String contentType() {
        return TYPE + (role == Role.MOVE_SOURCE ? ";to=" : ";from=") + other + (isOfMove() ? "-move" : "-copy")
                + (since == null ? "" : ";since=" + since.text() + ";by=" + HexFormat.of().toHexDigits(writer));
    }

    private static int writerOf(Version version) {
        return (int) (version.writer() >>> Integer.SIZE);
    }
}
