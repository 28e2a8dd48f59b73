package io.kadmos.container;

/**
 * The network interfaces of this machine, as a resource for which test classes take turns. Docker adds and removes one
 * with each container, and Chromium then ends requests with {@code ERR_NETWORK_CHANGED}, even those to loopback.
 */
public final class HostNetwork {

    /** The name of its lock. */
    public static final String LOCK = "host network";
    /**
     * The order of the class that takes the lock first; the others count down from here. Of several workers one takes
     * classes from the end, so it runs these in turn, and no other worker waits for the lock.
     */
    public static final int FIRST_TURN = Integer.MAX_VALUE;

    private HostNetwork() {}
}
