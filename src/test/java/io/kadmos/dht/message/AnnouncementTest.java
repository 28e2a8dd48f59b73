package io.kadmos.dht.message;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import io.kadmos.dht.record.NodeProfile;
import io.kadmos.dht.record.NodeProfile.Rule;

class AnnouncementTest {

    private static final Introduction PLAIN = Examples.all().stream().filter(Request.Hello.class::isInstance)
            .map(hello -> ((Request.Hello) hello).introduction()).findFirst().orElseThrow();

    /** The bytes are those of version 0.12.0 with each placement setting, in the zone "a". */
    @ParameterizedTest
    @CsvSource({"AUTO, 00ff00900000006d0161", "BALANCED, 00ff00920000006d0161", "NEAREST, 00ff00900002006d0161"})
    void appendsTheProtocolToTheBytesOfThePreviousOne(Rule rule, String previous) {
        Announcement own = new Announcement(NodeProfile.DEFAULT.placing(rule).inZone("a"), 0x6d);
        byte[] hello = new MessageCodec().encode(new Envelope(1, 1, 1, new Request.Hello(PLAIN.announcing(own))));

        assertThat(HexFormat.of().formatHex(hello)).endsWith("47000b" + previous + "02");
        assertThat(Announcement.read(ByteBuffer.wrap(HexFormat.of().parseHex(previous))))
                .isEqualTo(new Announcement(new NodeProfile(0, rule, "a"), 0x6d));
    }

    @Test
    void onlyTheReleaseTellsThePreviousProtocolFromEarlierOnes() {
        assertThat(ofRelease("0.12.0").protocol()).isEqualTo(NodeProfile.PROTOCOL - 1);
        assertThat(ofRelease("0.11.0").protocol()).isZero();
        assertThat(ofRelease("0.1.0").protocol()).isZero();
    }

    private static Introduction ofRelease(String release) {
        return new Introduction(PLAIN.nodeName(), PLAIN.disk(), 1, PLAIN.advertised(), null, PLAIN.state(), 0, release,
                1, false, Announcement.NONE);
    }
}
