package io.kadmos.platform.net;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;

import java.io.File;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Linux's segmentation and receive offload (GSO and GRO) for one socket: a system call moves a batch of datagrams of
 * equal size, and the datagrams on the wire do not change. The JDK has neither option, so this class calls the C
 * library. One thread at a time.
 */
@SuppressWarnings("restricted")
final class UdpOffload {

    private static final Logger LOG = LoggerFactory.getLogger(UdpOffload.class);

    private static final int SOL_SOCKET = 1;
    private static final int SO_PROTOCOL = 38;
    private static final int UDP = 17;
    private static final int UDP_SEGMENT = 103;
    private static final int UDP_GRO = 104;
    private static final int AF_INET = 2;
    private static final int FIELD_BYTES = 64;
    /** Offsets in {@code struct msghdr} and {@code struct cmsghdr}, the same for glibc and musl. */
    private static final long NAME_LENGTH = 8;
    private static final long VECTOR = 16;
    private static final long VECTOR_LENGTH = 24;
    private static final long CONTROL = 32;
    private static final long CONTROL_LENGTH = 40;
    private static final long CONTROL_TYPE = 12;
    private static final long CONTROL_DATA = 16;

    private final Arena arena = Arena.ofAuto();
    private final MemorySegment header = field();
    private final MemorySegment name = field();
    private final MemorySegment vector = field();
    private final MemorySegment control = field();
    private final MemorySegment option = field();
    private final MemorySegment length = field();
    private int descriptor;
    private int segmentBytes;

    /** The functions, which are linked at their first use. */
    private static final class Library {
        static final MethodHandle GETSOCKNAME = link("getsockname",
                FunctionDescriptor.of(JAVA_INT, JAVA_INT, ADDRESS, ADDRESS));
        static final MethodHandle GETSOCKOPT = link("getsockopt",
                FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_INT, JAVA_INT, ADDRESS, ADDRESS));
        static final MethodHandle SETSOCKOPT = link("setsockopt",
                FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_INT, JAVA_INT, ADDRESS, JAVA_INT));
        static final MethodHandle RECVMSG = link("recvmsg",
                FunctionDescriptor.of(JAVA_LONG, JAVA_INT, ADDRESS, JAVA_INT));

        private static MethodHandle link(String function, FunctionDescriptor signature) {
            Linker linker = Linker.nativeLinker();
            return linker.downcallHandle(linker.defaultLookup().findOrThrow(function), signature);
        }
    }

    @FunctionalInterface
    private interface NativeCall {
        long run() throws Throwable;
    }

    private UdpOffload() {
        header.set(ADDRESS, 0, name);
        header.set(ADDRESS, VECTOR, vector);
        header.set(JAVA_LONG, VECTOR_LENGTH, 1);
        header.set(ADDRESS, CONTROL, control);
    }

    /**
     * Finds this process's socket with a local address, without changing it. Empty if the system has no offload. Takes
     * tens of milliseconds.
     */
    static Optional<UdpOffload> find(InetSocketAddress local) {
        String[] descriptors = new File("/proc/self/fd").list();
        if (descriptors == null || !"Linux".equals(System.getProperty("os.name"))
                || !Set.of("amd64", "aarch64").contains(System.getProperty("os.arch"))) {
            return Optional.empty();
        }
        try {
            UdpOffload offload = new UdpOffload();
            for (String each : descriptors) {
                offload.descriptor = Integer.parseInt(each);
                if (offload.isBoundTo(local)) {
                    return offload.get(UDP, UDP_SEGMENT) == 0 ? Optional.of(offload) : Optional.empty();
                }
            }
        } catch (LinkageError e) {
            LOG.debug("the socket functions of the C library cannot be called", e);
        }
        return Optional.empty();
    }

    private boolean isBoundTo(InetSocketAddress local) {
        if (get(SOL_SOCKET, SO_PROTOCOL) != UDP) {
            return false;
        }
        length.set(JAVA_INT, 0, FIELD_BYTES);
        return call(() -> (int) Library.GETSOCKNAME.invokeExact(descriptor, name, length)) == 0
                && address().equals(local);
    }

    /** Lets the kernel join datagrams if it can. From now on, the socket must be read through {@link #receive}. */
    void joinReceivedDatagrams() {
        if (!set(UDP_GRO, 1)) {
            LOG.debug("the kernel has no UDP receive offload");
        }
    }

    /** Makes the kernel cut what is sent into datagrams of this size, or not at all if it is 0. */
    void segment(int bytes) throws IOException {
        if (bytes != segmentBytes && !set(UDP_SEGMENT, bytes)) {
            throw new IOException("cannot set UDP_SEGMENT to " + bytes);
        }
        segmentBytes = bytes;
    }

    /** Receives a batch into an empty direct buffer. Returns its sender, or null if nothing is waiting. */
    @Nullable InetSocketAddress receive(ByteBuffer into) {
        vector.set(ADDRESS, 0, MemorySegment.ofBuffer(into));
        vector.set(JAVA_LONG, Long.BYTES, into.remaining());
        header.set(JAVA_INT, NAME_LENGTH, FIELD_BYTES);
        header.set(JAVA_LONG, CONTROL_LENGTH, FIELD_BYTES);
        long bytes = call(() -> (long) Library.RECVMSG.invokeExact(descriptor, header, 0));
        if (bytes < 0) {
            return null;
        }
        into.position((int) bytes);
        return address();
    }

    /** The size of all datagrams in the latest batch except the last, which may be shorter. */
    int receivedSegmentBytes() {
        boolean isJoined = header.get(JAVA_LONG, CONTROL_LENGTH) > 0 && control.get(JAVA_INT, CONTROL_TYPE) == UDP_GRO;
        return isJoined ? control.get(JAVA_INT, CONTROL_DATA) : Integer.MAX_VALUE;
    }

    /** Decodes {@code struct sockaddr_in} or {@code sockaddr_in6}. An IPv4-mapped address becomes an IPv4 address. */
    private InetSocketAddress address() {
        MemorySegment host = name.get(JAVA_SHORT, 0) == AF_INET ? name.asSlice(4, 4) : name.asSlice(8, 16);
        try {
            return new InetSocketAddress(InetAddress.getByAddress(host.toArray(JAVA_BYTE)),
                    Short.toUnsignedInt(Short.reverseBytes(name.get(JAVA_SHORT, 2))));
        } catch (UnknownHostException e) {
            throw new IllegalStateException("4 or 16 bytes must be an address", e);
        }
    }

    /** The value of an option; -1 if the descriptor has no such option. */
    private int get(int level, int key) {
        length.set(JAVA_INT, 0, Integer.BYTES);
        return call(() -> (int) Library.GETSOCKOPT.invokeExact(descriptor, level, key, option, length)) == 0
                ? option.get(JAVA_INT, 0)
                : -1;
    }

    private boolean set(int key, int value) {
        option.set(JAVA_INT, 0, value);
        return call(() -> (int) Library.SETSOCKOPT.invokeExact(descriptor, UDP, key, option, Integer.BYTES)) == 0;
    }

    private MemorySegment field() {
        return arena.allocate(FIELD_BYTES, Long.BYTES);
    }

    private static long call(NativeCall function) {
        try {
            return function.run();
        } catch (Error e) {
            throw e;
        } catch (Throwable thrown) { // what a method handle declares
            throw new IllegalStateException("a socket function cannot be called", thrown);
        }
    }
}
