package io.kadmos.kubernetes;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A pod of a StatefulSet. Its name is the StatefulSet's name followed by an ordinal. */
public record Pod(String statefulSet, int ordinal) {

    /** The names are DNS labels. Kubernetes never assigns an ordinal with more digits. */
    private static final Pattern NAME = Pattern.compile("([a-z0-9](?:[-a-z0-9.]{0,250}[a-z0-9])?)-(0|[1-9][0-9]{0,8})");

    /** Parses a pod name; empty if it cannot belong to a StatefulSet. */
    public static Optional<Pod> named(String name) {
        Matcher matcher = NAME.matcher(name);
        return matcher.matches()
                ? Optional.of(new Pod(matcher.group(1), Integer.parseInt(matcher.group(2))))
                : Optional.empty();
    }

    @Override
    public String toString() {
        return statefulSet + "-" + ordinal;
    }
}
