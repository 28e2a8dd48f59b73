package io.kadmos.testing;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.support.GenericApplicationContext;

import io.kadmos.config.node.NodeScale;
import io.kadmos.dht.record.SlotSpace;

/** Makes a node process bootstrap 256 slots instead of 4,096. Moving a slot costs CPU time even if it is empty. */
final class FewSlots implements ApplicationContextInitializer<GenericApplicationContext> {

    /** Fills a directory for a node's class path. The other test classes stay out, because Spring would scan them. */
    static Path installIn(Path directory) throws IOException {
        String name = FewSlots.class.getName().replace('.', '/') + ".class";
        Files.createDirectories(directory.resolve(name).getParent());
        try (InputStream bytes = Objects.requireNonNull(FewSlots.class.getResourceAsStream("/" + name))) {
            Files.write(directory.resolve(name), bytes.readAllBytes());
        }
        Files.writeString(Files.createDirectories(directory.resolve("META-INF")).resolve("spring.factories"),
                ApplicationContextInitializer.class.getName() + "=" + FewSlots.class.getName());
        return directory;
    }

    @Override
    public void initialize(GenericApplicationContext context) {
        NodeScale usual = NodeScale.DEFAULT;
        context.registerBean(NodeScale.class,
                () -> new NodeScale(new SlotSpace(8), usual.tick(), usual.membership(), usual.maxBallastBytes()));
    }
}
