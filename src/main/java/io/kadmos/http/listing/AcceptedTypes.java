package io.kadmos.http.listing;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.springframework.http.InvalidMediaTypeException;
import org.springframework.http.MediaType;

/** The media ranges of an Accept header, in the client's order (RFC 9110 §12.5.1). */
record AcceptedTypes(List<MediaType> ranges) {

    /** Parses the values of the header. A malformed range matches nothing. */
    static AcceptedTypes of(List<String> headers) {
        return new AcceptedTypes(headers.stream().flatMap(each -> Stream.of(each.split(",")))
                .flatMap(AcceptedTypes::range).toList());
    }

    /** Whether the client prefers a type to the default: by weight, then by the more specific range, then by order. */
    boolean prefers(MediaType type, MediaType byDefault) {
        Comparator<MediaType> preference = Comparator.comparingDouble(MediaType::getQualityValue)
                .thenComparingInt(AcceptedTypes::specificity).thenComparingInt(range -> -ranges.indexOf(range));
        return match(type).filter(range -> range.getQualityValue() > 0)
                .filter(range -> match(byDefault).map(other -> preference.compare(range, other) > 0).orElse(true))
                .isPresent();
    }

    private Optional<MediaType> match(MediaType type) {
        return ranges.stream().filter(range -> range.includes(type))
                .max(Comparator.comparingInt(AcceptedTypes::specificity));
    }

    private static int specificity(MediaType range) {
        return (range.isWildcardType() ? 0 : 1) + (range.isWildcardSubtype() ? 0 : 1);
    }

    private static Stream<MediaType> range(String text) {
        try {
            return Stream.of(MediaType.parseMediaType(text.strip()));
        } catch (InvalidMediaTypeException _) {
            return Stream.empty();
        }
    }
}
