package io.kadmos.dht.channel;

import java.util.Arrays;

/**
 * Detects replayed packets by tracking the last 1,024 packet numbers of one sender instance (protocol.md W3). A number
 * older than the window counts as a replay. So does a number that no instance can reach
 * ({@link DatagramCipher#MAX_PACKETS}); otherwise a hostile or faulty node that has the secret could move the window
 * arbitrarily.
 */
final class ReplayWindow {

    static final int SIZE = 1_024;

    /** Bit n mod SIZE is set if packet n arrived, for the SIZE numbers up to the highest. */
    private final long[] arrived = new long[SIZE / Long.SIZE];
    private long highest = -1;

    /** Records a number. Returns whether it arrives for the first time. */
    boolean accept(long number) {
        if (number < 0 || number >= DatagramCipher.MAX_PACKETS || number <= highest - SIZE) {
            return false;
        }
        advanceTo(number);
        int word = word(number);
        long bit = 1L << number;
        if ((arrived[word] & bit) != 0) {
            return false;
        }
        arrived[word] |= bit;
        return true;
    }

    private void advanceTo(long number) {
        if (number - highest >= SIZE) {
            Arrays.fill(arrived, 0);
            highest = number;
        }
        while (highest < number) {
            highest++;
            arrived[word(highest)] &= ~(1L << highest);
        }
    }

    private static int word(long number) {
        return (int) (number / Long.SIZE % (SIZE / Long.SIZE));
    }
}
