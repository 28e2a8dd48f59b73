package io.kadmos.http;

import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;

/**
 * What has arrived of a body, or of a part of it, up to a bound. It takes room before it allocates memory, and as
 * much of it as what has arrived justifies: an announcement alone takes {@value #FIRST_BYTES} bytes. For one thread.
 */
public final class ArrivingBytes {

    /** The first memory for a body: enough for a small one, little enough for a thousand that never come. */
    private static final int FIRST_BYTES = 1024;
    /** How much full memory grows: what has arrived justifies so many times as much. */
    private static final int GROWTH = 4;

    private final int most;
    private final MemoryBudget room;
    private byte[] bytes = {};
    private int length;

    /** Nothing yet, and at most so many bytes. */
    public ArrivingBytes(int most, MemoryBudget room) {
        this.most = most;
        this.room = room;
    }

    /** How many have arrived. */
    public int length() {
        return length;
    }

    /**
     * Whether more has a place, which is made if need be.
     *
     * @throws io.kadmos.http.problem.Problem if there is no room
     */
    public boolean hasRoom() {
        if (length == bytes.length && length < most) {
            resize(Math.min(most, Math.max(FIRST_BYTES, GROWTH * length)));
        }
        return length < bytes.length;
    }

    /** Takes what a stream has, as far as it has a place; returns -1 at its end. */
    public int readFrom(InputStream in) throws IOException {
        int read = in.read(bytes, length, bytes.length - length);
        length += Math.max(0, read);
        return read;
    }

    /** All that has arrived. The caller gives their room back when it needs them no longer. */
    public byte[] complete() {
        resize(length);
        return bytes;
    }

    /** Lets go of all of it. */
    public void discard() {
        room.release(bytes.length);
        bytes = new byte[0];
        length = 0;
    }

    private void resize(int size) {
        if (size != bytes.length) {
            room.reserve(size);
            int before = bytes.length;
            bytes = Arrays.copyOf(bytes, size);
            room.release(before);
        }
    }
}
