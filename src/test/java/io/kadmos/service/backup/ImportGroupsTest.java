package io.kadmos.service.backup;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.Body;
import io.kadmos.dht.record.Bytes;

class ImportGroupsTest {

    private static final Duration QUICK = Duration.ofMillis(50);
    private static final Duration SLOW = Duration.ofSeconds(2);

    private final ImportGroups groups = new ImportGroups();

    @Test
    void widensTheWindowOnlyWhileGroupsDoNotQueue() {
        end(1, 256, Duration.ofMillis(400));
        end(30, 256, SLOW);
        assertThat(groups.maxConcurrent()).isEqualTo(1);

        end(30, 256, QUICK);
        assertThat(groups.maxConcurrent()).isEqualTo(8);
    }

    @Test
    void opensTheWindowAtOnceAfterAQuickFullGroup() {
        groups.ended(1, 1, QUICK);
        assertThat(groups.maxConcurrent()).isEqualTo(1);

        end(1, 256, Duration.ofMillis(100));
        assertThat(groups.maxConcurrent()).isEqualTo(5);
    }

    @Test
    void reachesTheFullWindowOnALinkThatIsOnlyLong() {
        end(30, 256, SLOW);

        assertThat(groups.maxConcurrent()).isEqualTo(8);
    }

    @Test
    void continuesWithFewerAndSmallerGroupsAfterTimeouts() throws IOException {
        end(30, 256, QUICK);
        end(5, 0, SLOW);

        List<ImportGroups.Group> started = new ArrayList<>();
        for (int i = 0; i < 32; i++) {
            Body body = new Body("text/plain", Bytes.wrap(new byte[8 << 10]));
            assertThat(groups.offer(new BackupLine.Entry(Key.of("k" + i), body, null), started::add)).isTrue();
        }
        assertThat(started).hasSize(4);
        assertThat(groups.maxConcurrent()).isEqualTo(1);
    }

    private void end(int times, int created, Duration took) {
        for (int i = 0; i < times; i++) {
            groups.ended(256, created, took);
        }
    }
}
