package io.kadmos.dht.message;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.HexFormat;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import io.kadmos.dht.record.NodeProfile;
import io.kadmos.dht.record.NodeProfile.Rule;

class AnnouncementTest {

    private static final Introduction PLAIN = Examples.all().stream().filter(Request.Hello.class::isInstance)
            .map(hello -> ((Request.Hello) hello).introduction()).findFirst().orElseThrow();

    /** The previous protocol reads the first eight bytes by their position. */
    @ParameterizedTest
    @CsvSource({"AUTO, 00ff009000000000", "BALANCED, 00ff009200000000", "NEAREST, 00ff009000020000"})
    void sendsTheZoneAndTheProtocolAfterEightBytes(Rule rule, String start) {
        Announcement own = new Announcement(NodeProfile.DEFAULT.placing(rule).inZone("a"));

        byte[] hello = new MessageCodec().encode(new Envelope(1, 1, 1, new Request.Hello(PLAIN.announcing(own))));

        assertThat(HexFormat.of().formatHex(hello)).endsWith("47000b" + start + "0161" + "03");
    }

    /** The bytes are those of the versions 0.13.0 and 0.12.0, in the zone "a". */
    @ParameterizedTest
    @CsvSource({"00ff00920000006d016102, 2", "00ff00920000006d0161, 0"})
    void readsTheProtocolOfAnEarlierVersion(String bytes, int protocol) {
        assertThat(Announcement.read(ByteBuffer.wrap(HexFormat.of().parseHex(bytes))))
                .isEqualTo(new Announcement(new NodeProfile(protocol, Rule.BALANCED, "a")));
    }
}
