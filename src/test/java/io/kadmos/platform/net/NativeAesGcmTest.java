package io.kadmos.platform.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.SplittableRandom;
import javax.crypto.AEADBadTagException;
import javax.crypto.SecretKey;
import javax.crypto.spec.SecretKeySpec;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledIf;
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import io.kadmos.dht.channel.ChannelSettings;
import io.kadmos.dht.channel.JdkAesGcm;
import io.kadmos.dht.runtime.AesGcm;

@EnabledOnOs({OS.LINUX, OS.MAC})
@DisabledIfSystemProperty(named = "java.runtime.name", matches = "Java\\(TM\\).*",
        disabledReason = "Oracle's JDK accepts only signed cipher providers")
@DisabledIf(value = "org.rocksdb.util.Environment#isMuslLibc", disabledReason = "the library needs glibc")
class NativeAesGcmTest {

    private static final int OFFSET = 20;

    private final SplittableRandom random = new SplittableRandom(1);
    private final AesGcm cipher = NativeAesGcm.load().orElseThrow();
    private final SecretKey key = new SecretKeySpec(bytes(32), "AES");
    private final byte[] nonce = bytes(12);
    private final byte[] associated = bytes(56);

    @ParameterizedTest
    @ValueSource(ints = {56, 57, 1_200, 1_400, 1_401, 16_000, ChannelSettings.MAX_DATAGRAM_BYTES})
    void producesTheSameBytesAsTheJdk(int datagramBytes) throws GeneralSecurityException {
        byte[] clear = bytes(datagramBytes);
        byte[] ours = clear.clone();
        byte[] theirs = clear.clone();
        cipher.encrypt(key, nonce, associated, ours, OFFSET);
        new JdkAesGcm().encrypt(key, nonce, associated, theirs, OFFSET);
        assertThat(ours).isEqualTo(theirs);
        byte[] opened = new byte[datagramBytes];
        int length = cipher.decrypt(key, nonce, associated, theirs, OFFSET, opened);
        assertThat(Arrays.copyOf(opened, length))
                .isEqualTo(Arrays.copyOfRange(clear, OFFSET, datagramBytes - AesGcm.TAG_BYTES));
    }

    @Test
    void rejectsAnyChangeAndKeepsWorking() throws GeneralSecurityException {
        byte[] datagram = bytes(100);
        byte[] opened = new byte[100];
        cipher.encrypt(key, nonce, associated, datagram, OFFSET);
        for (byte[] altered : new byte[][]{datagram, associated, nonce}) {
            altered[altered.length / 2] ^= 1;
            assertThatThrownBy(() -> cipher.decrypt(key, nonce, associated, datagram, OFFSET, opened))
                    .isInstanceOf(AEADBadTagException.class);
            altered[altered.length / 2] ^= 1;
            assertThat(cipher.decrypt(key, nonce, associated, datagram, OFFSET, opened)).isEqualTo(64);
        }
    }

    @Test
    void isUnavailableIfTheJdkRejectsTheProvider() {
        assertThat(NativeAesGcm.load(() -> {
            throw new SecurityException("JCE cannot authenticate the provider Conscrypt");
        })).isEmpty();
    }

    private byte[] bytes(int length) {
        byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        return bytes;
    }
}
