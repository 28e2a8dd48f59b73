package io.kadmos.testing;

/**
 * The host's network interfaces, as a resource that test classes lock. Docker adds and removes an interface with each
 * container, which makes Chromium abort requests with {@code ERR_NETWORK_CHANGED}, even on loopback. Browsers can
 * share the lock.
 */
public final class HostNetwork {

    /** The name of the resource lock. */
    public static final String LOCK = "host network";
    /**
     * The order of the class that takes the lock first; the other classes count down from this value. One of the
     * workers takes classes from the end of the queue, so it runs these sequentially and no other worker waits for the
     * lock.
     */
    public static final int FIRST_TURN = Integer.MAX_VALUE;

    private HostNetwork() {}
}
