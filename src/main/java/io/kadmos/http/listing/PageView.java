package io.kadmos.http.listing;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.record.Marks;
import io.kadmos.dht.register.RangePage;
import io.kadmos.dht.register.RangePage.Entry;
import io.kadmos.dht.register.RangePage.Folder;
import io.kadmos.dht.register.RangePage.Found;

/**
 * The JSON of a page.
 *
 * @param prefixes folders, delimiter included
 * @param next the {@code after} parameter for the next page; null on the last page
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
record PageView(List<KeyView> keys, List<String> prefixes, @Nullable String next) {

    /** A line of a stream: a key, or a folder. */
    sealed interface Line {}

    /** The metadata of a key. */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    record KeyView(String key, String etag, int bytes, String contentType, @Nullable String expiresAt) implements Line {

        private static KeyView of(Found found) {
            Instant expiresAt = found.expiresAt();
            return new KeyView(found.name(), found.version().text(), found.bytes(), Marks.visible(found.contentType()),
                    expiresAt == null ? null : expiresAt.toString());
        }
    }

    /** A folder as a line of a stream. */
    record FolderView(String prefix) implements Line {}

    /** A page as one JSON object. */
    static PageView of(RangePage page) {
        return new PageView(page.entries().stream().flatMap(PageView::key).toList(),
                page.entries().stream().filter(Folder.class::isInstance).map(Entry::name).toList(), page.next());
    }

    /** A page as lines, in order. */
    static List<Line> lines(RangePage page) {
        return page.entries().stream().<Line>map(entry -> switch (entry) {
            case Found found -> KeyView.of(found);
            case Folder(var name) -> new FolderView(name);
        }).toList();
    }

    private static Stream<KeyView> key(Entry entry) {
        return entry instanceof Found found ? Stream.of(KeyView.of(found)) : Stream.empty();
    }
}
