package io.kadmos.service.value;

import java.util.HexFormat;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.record.Body;
import io.kadmos.dht.record.Marks;
import io.kadmos.problem.Problem;
import io.kadmos.problem.Problem.Kind;

/**
 * Names one acquisition of a lock. It is stored as a mark of the lock (see {@link Marks}), and ends with the lock. A
 * request that names a lease can therefore never act on a later acquisition, not even one of the same holder.
 */
public record Lease(String text) {

    public Lease(long bits) {
        this(HexFormat.of().toHexDigits(bits));
    }

    /**
     * Parses a query parameter or a field.
     *
     * @throws Problem if it is not a lease
     */
    public static Lease parse(String parameter, String text) {
        if (!isWellFormed(text)) {
            throw Problem.invalid(Kind.BAD_REQUEST, parameter, text, "the Kadmos-Lease header of the response to"
                    + " LOCK with ?lease");
        }
        return new Lease(text);
    }

    public static boolean isWellFormed(String text) {
        return Marks.isLease(text);
    }

    /** The lease of a value, if it is a lock that has one. */
    public static Optional<Lease> of(@Nullable Body value) {
        return value == null ? Optional.empty() : Marks.parse(value.contentType()).lease().map(Lease::new);
    }

    /** Whether a value is the lock that was acquired with this lease. */
    public boolean isOn(@Nullable Body value) {
        return value != null && Marks.parse(value.contentType()).holdsLease(text);
    }
}
