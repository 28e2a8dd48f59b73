package io.kadmos.problem;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.springframework.core.io.ClassPathResource;

import io.kadmos.GeneratedPage;
import io.kadmos.problem.Problem.Kind;

/** Generates {@code docs/reference/errors.md} from {@link Kind}, and fails if the page is stale. */
final class ErrorReferenceTest {

    private static final int COLUMNS = 100;
    private static final String INTRODUCTION = """
            # Errors

            <!-- Generated from Problem.Kind by ErrorReferenceTest. To update it, run:
                 ./mvnw test -Dtest=ErrorReferenceTest -Ddocs.update=true -->

            Kadmos reports errors as RFC 9457 problem details, with the content type
            `application/problem+json`. To look up an error, find the last part of its `type` under
            [Problem types](#problem-types).

            ```json
            {
              "type": "/problems/not-applied",
              "title": "The request was not applied",
              "status": 503,
              "detail": "no majority of the key's replicas responded in time; silent nodes: b, c",
              "instance": "/kv/color",
              "retryable": true,
              "outcome": "not-applied"
            }
            ```

            | Field | Meaning |
            |---|---|
            | `type` | `/problems/` and a stable name. Programs should test this field. |
            | `title`, `detail` | Text for people. The wording can change between versions. |
            | `status` | The HTTP status. In a batch result, the status of that operation. |
            | `instance` | The request path as the client sent it. |
            | `outcome`, `retryable` | For writes only; see below. |
            | `line` | In a batch or an import, the number of the line that failed. |

            ## Failed writes

            The error for a PUT, PATCH, DELETE, COPY, MOVE, MKCOL, LOCK or UNLOCK, for a POST under `/kv/`, or for
            a write in a batch, has the fields `outcome` and `retryable`. The exception is a `423` for LOCK
            or UNLOCK, whose body is the lock's value. If a write gets no response, or an error from a
            proxy, treat its outcome as unknown.

            ### outcome

            | Value | Meaning |
            |---|---|
            | `not-applied` | This attempt had no effect and never will. |
            | `unknown` | The write may have been applied, may take effect later, or may never take effect. |

            **`not-applied` describes one attempt, not earlier attempts with the same `Idempotency-Key`.** If
            the first attempt ends with `unknown` and a retry ends with `not-applied`, the outcome of the
            write is still unknown. Keep retrying with the same `Idempotency-Key`.

            ### retryable

            | Value | Meaning |
            |---|---|
            | `true` | Repeating the same request is safe and may succeed. Respect `Retry-After` if present. |
            | `false` | The same request would fail again, or repeating it might apply the write twice. |

            After `outcome-unknown`, `retryable` is `true` only if the request had an `Idempotency-Key`.
            Retries with the same `Idempotency-Key` are deduplicated for 10 minutes.

            A node at its connection limit sends `not-applied` before it reads the request. That response has
            `retryable` for every method, and has neither `outcome` nor `instance`.

            ## Problem types

            The types are in the order of their status. Each has its cause, and then what to do.
            """;

    @Test
    void pageIsUpToDate() {
        StringBuilder page = new StringBuilder(INTRODUCTION);
        for (Kind kind : Kind.values()) {
            page.append("\n### ").append(kind.slug).append("\n\n")
                    .append(wrap("Status " + kind.status + ". " + kind.meaning)).append('\n')
                    .append(wrap(kind.clientAction));
        }
        GeneratedPage.check(Path.of("docs/reference/errors.md"), page.toString());
    }

    @Test
    void openApiDocumentNamesEveryType() throws IOException {
        assertThat(new ClassPathResource("openapi.json").getContentAsString(StandardCharsets.UTF_8))
                .contains(Stream.of(Kind.values()).map(kind -> kind.slug + " (" + kind.status + ")").toList());
    }

    private static String wrap(String paragraph) {
        return paragraph.replace('\n', ' ').replaceAll("(.{1," + COLUMNS + "})(?: |$)", "$1\n");
    }
}
