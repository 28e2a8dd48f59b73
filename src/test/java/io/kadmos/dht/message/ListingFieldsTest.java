package io.kadmos.dht.message;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.HexFormat;

import org.junit.jupiter.api.Test;

import io.kadmos.dht.message.Request.ListKeys;
import io.kadmos.dht.record.KeyRange;

/** Each field follows the bytes that an older version reads, and has a tag that lets that version skip it. */
class ListingFieldsTest {

    private static final KeyRange ALL = KeyRange.of("", "");
    private static final ListKeys PLAIN = new ListKeys(ALL, 10, 1, 0);

    @Test
    void appendsTheUpperBoundToTheRequest() {
        assertAppends(PLAIN, new ListKeys(ALL.before("ab"), 10, 1, 0), "75 0002 6162");
    }

    private static void assertAppends(Message plain, Message extended, String field) {
        assertThat(hex(extended)).isEqualTo(hex(plain) + field.replace(" ", ""));
        assertThat(decode(hex(extended))).isEqualTo(new Decoded.Valid(new Envelope(5, 0, 6, extended)));
    }

    private static String hex(Message message) {
        return HexFormat.of().formatHex(new MessageCodec().encode(new Envelope(5, 0, 6, message)));
    }

    private static Decoded decode(String hex) {
        return MessageCodec.decode(ByteBuffer.wrap(HexFormat.of().parseHex(hex)));
    }
}
