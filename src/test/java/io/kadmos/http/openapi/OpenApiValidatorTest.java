package io.kadmos.http.openapi;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that the validator reports each kind of difference from the document. */
final class OpenApiValidatorTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            GET  | /cluster/nodes | 200 | json         | {"nodes":[{"new":1}]}  | $.nodes[].new is undeclared
            GET  | /cluster/nodes | 200 | json         | {}                     | $.nodes is missing
            GET  | /cluster/nodes | 200 | json         | {"nodes":null}         | $.nodes must have the type
            GET  | /cluster       | 200 | json         | {"nodes":3000000000}   | $.nodes must have the type
            GET  | /cluster       | 200 | json         | {"self":{"id":"x"}}    | $.self.id has the undeclared value
            GET  | /cluster/drain | 200 | json         | {"state":"new"}        | $.state has the undeclared value
            GET  | /cluster       | 200 | xml          | <a/>                   | the media type application/xml
            GET  | /kv/           | 202 | json         | {}                     | the status is undeclared
            PUT  | /kv/a/b        | 412 | problem+json | {"new":1}              | $.new is undeclared
            LOCK | /kv/a          | 500 | problem+json | {"new":1}              | $.new is undeclared
            POST | /txn           | 412 | problem+json | {}                     | the media type
            """)
    void reportsADifference(String method, String path, int status, String type, String body, String expected) {
        assertThat(OpenApiValidator.violations(OpenApiDocument.find(method, path).orElseThrow(), status,
                "application/" + type, body)).anyMatch(violation -> violation.startsWith(expected));
    }
}
