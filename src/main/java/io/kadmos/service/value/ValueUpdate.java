package io.kadmos.service.value;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.record.Body;
import io.kadmos.dht.record.Bytes;
import io.kadmos.dht.record.Manifest;
import io.kadmos.dht.record.Marks;
import io.kadmos.dht.register.Mutation.Function;
import io.kadmos.dht.register.Mutation.Next;
import io.kadmos.dht.register.Refused.Reason;
import io.kadmos.problem.Problem;
import io.kadmos.problem.Problem.Kind;

/**
 * The atomic updates of {@code POST} and {@code PATCH /kv/{key}}. Each computes a new value from the current one.
 * Immutable.
 */
public sealed interface ValueUpdate extends Function
        permits ValueUpdate.Add, ValueUpdate.Append, ValueUpdate.Touch, MergePatch {

    /** An update that its result shows, so that a repetition can be compared with the first attempt. */
    interface Traceable {

        /** False only if this update cannot have left a key with this value. */
        boolean mayHaveProduced(Body value);
    }

    /** Adds to a decimal integer of up to 64 bits; no value counts as 0. */
    record Add(long summand) implements ValueUpdate {

        private static final Pattern NUMBER = Pattern.compile("[+-]?[0-9]{1,19}");

        /**
         * Parses the parameter {@code add}.
         *
         * @throws Problem if it is no such number
         */
        public static Add parse(String text) {
            try {
                return new Add(number(text));
            } catch (NumberFormatException e) {
                throw Problem.invalid(Kind.BAD_REQUEST, "add", text, "a signed 64-bit decimal integer, such as"
                        + " 1 or -5");
            }
        }

        @Override
        public Next apply(@Nullable Body present) {
            if (present != null && Manifest.isIn(present)) {
                return new Next.None(Cause.NOT_A_NUMBER);
            }
            try {
                long sum = Math.addExact(summand, present == null ? 0 : number(text(present)));
                Bytes value = Bytes.wrap(Long.toString(sum).getBytes(StandardCharsets.US_ASCII));
                return new Next.Value(present == null ? new Body(TEXT, value) : changed(present, value));
            } catch (NumberFormatException e) {
                return new Next.None(Cause.NOT_A_NUMBER);
            } catch (ArithmeticException e) {
                return new Next.None(Cause.OVERFLOW);
            }
        }

        @Override
        public boolean isSmall() {
            return true;
        }

        /** A line that a person stored ends with a line break. */
        private static String text(Body body) {
            return body.value().length() > MAX_DIGITS
                    ? ""
                    : new String(body.value().array(), StandardCharsets.ISO_8859_1).strip();
        }

        private static long number(String text) {
            if (!NUMBER.matcher(text).matches()) {
                throw new NumberFormatException();
            }
            return Long.parseLong(text);
        }
    }

    /** Appends bytes up to a size limit. A missing key counts as an empty value. */
    record Append(Body more, int maxBytes) implements ValueUpdate, Traceable {

        @Override
        public Next apply(@Nullable Body present) {
            if (present == null) {
                return new Next.Value(more);
            }
            if (Manifest.isIn(present)) {
                return new Next.None(Cause.TOO_LARGE);
            }
            if (!present.contentEncoding().equals(more.contentEncoding())) {
                return new Next.None(Cause.OTHER_ENCODING);
            }
            int length = present.value().length();
            if (length + more.value().length() > maxBytes) {
                return new Next.None(Cause.TOO_LARGE);
            }
            byte[] all = Arrays.copyOf(present.value().array(), length + more.value().length());
            System.arraycopy(more.value().array(), 0, all, length, more.value().length());
            return new Next.Value(changed(present, Bytes.wrap(all)));
        }

        @Override
        public boolean mayHaveProduced(Body value) {
            byte[] all = value.value().array();
            byte[] end = more.value().array();
            return all.length >= end.length
                    && Arrays.equals(all, all.length - end.length, all.length, end, 0, end.length);
        }
    }

    /** Keeps the value, so that only its TTL changes. */
    record Touch() implements ValueUpdate {

        @Override
        public Next apply(@Nullable Body present) {
            return present == null ? new Next.None(Cause.ABSENT) : new Next.Value(present);
        }
    }

    /** What a counter is stored as. */
    String TEXT = "text/plain";
    /** A longer value is no number of 64 bits, whatever spaces are around it. */
    int MAX_DIGITS = 64;

    /** Why a function has no result. */
    enum Cause implements Reason {
        NOT_A_NUMBER, OVERFLOW, TOO_LARGE, OTHER_ENCODING, ABSENT, NOT_JSON
    }

    /** A value with other bytes, which has lost its file time. */
    static Body changed(Body present, Bytes value) {
        return new Body(Marks.parse(present.contentType()).withoutFileTime().stored(), present.contentEncoding(),
                value);
    }
}
