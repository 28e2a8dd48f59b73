package io.kadmos.cli.common;

import java.io.IOException;
import java.io.InputStream;

/** Shows every byte that is read from a stream to an observer. */
public final class ObservedStream extends InputStream {

    private final InputStream in;
    private final Observer observer;

    /** Receives bytes, without keeping the array. */
    @FunctionalInterface
    public interface Observer {

        void read(byte[] bytes, int offset, int length);
    }

    public ObservedStream(InputStream in, Observer observer) {
        this.in = in;
        this.observer = observer;
    }

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
        int count = in.read(into, offset, length);
        if (count > 0) {
            observer.read(into, offset, count);
        }
        return count;
    }

    @Override
    public int available() throws IOException {
        return in.available();
    }

    @Override
    public void close() throws IOException {
        in.close();
    }
}
