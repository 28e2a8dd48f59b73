package io.kadmos.cli.sync;

import java.io.InputStream;

/** A stream that implements only the reading of blocks. */
abstract class BlockStream extends InputStream {

    @Override
    public abstract int read(byte[] into, int offset, int length);

    @Override
    public int read() {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
    }
}
