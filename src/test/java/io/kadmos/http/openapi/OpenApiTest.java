package io.kadmos.http.openapi;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;

import io.kadmos.http.common.HttpEndpoint;
import io.kadmos.http.common.Parameter;
import io.kadmos.http.common.ParameterHandling;
import io.kadmos.http.openapi.OpenApiDocument.Operation;

/** Compares the OpenAPI document with the table of parameters, the fields of problems and the last release. */
final class OpenApiTest {

    private static final Path RESOURCES = Path.of("src/test/resources");

    @Test
    void hasTheOperationsOfTheTableExceptWebDavAndTheDemo() {
        assertThat(OpenApiDocument.operations().filter(each -> !each.method().equals("head")))
                .hasSameElementsAs(Stream.of(HttpEndpoint.values()).flatMap(OpenApiTest::operationsOf)
                        .filter(each -> !each.path().startsWith("/dav/") && !each.path().startsWith("/demo")).toList());
    }

    @ParameterizedTest
    @MethodSource("io.kadmos.http.openapi.OpenApiDocument#operations")
    void declaresExactlyTheParametersThatTheTableHonours(Operation operation) {
        List<String> declared = operation.parameters().stream()
                .filter(each -> each.get("in").asString().equals("query")).map(OpenApiTest::name).toList();

        if (operation.method().equals("head")) { // it has no body, and so no use for the parameters of a stream
            assertThat(declared).isSubsetOf(honoured(new Operation("get", operation.path())));
        } else {
            assertThat(declared).containsExactlyInAnyOrderElementsOf(honoured(operation));
        }
    }

    /** Generators name methods after the IDs, and order their arguments like the parameters, required ones first. */
    @ParameterizedTest
    @MethodSource("releasedOperations")
    void keepsTheIdAndTheOrderOfParametersOfAReleasedOperation(String line) {
        List<String> words = List.of(line.split(" "));
        Operation operation = new Operation(words.get(0), words.get(1));
        List<String> released = words.subList(3, words.size());

        assertThat(operation.definition().get("operationId").asString()).isEqualTo(words.get(2));
        assertThat(operation.parameters().stream().limit(released.size()).map(OpenApiTest::name))
                .containsExactlyElementsOf(released);
        assertThat(operation.parameters().stream().skip(released.size()))
                .noneMatch(each -> each.path("required").asBoolean(false));
    }

    /** {@code PublicContractIT} collects these names from the sources, so they include those of rare faults. */
    @Test
    void declaresEveryFieldOfAProblem() throws IOException {
        assertThat(Files.readAllLines(RESOURCES.resolve("public-names.txt")).stream()
                .filter(line -> line.matches("json problem \\w+")).map(line -> line.replace("json problem ", "")))
                .hasSameElementsAs(OpenApiDocument.ROOT.at("/components/schemas/Problem/properties").propertyNames());
    }

    static Stream<String> releasedOperations() throws IOException {
        return Files.readAllLines(RESOURCES.resolve("released-operations.txt")).stream()
                .filter(line -> !line.startsWith("#"));
    }

    private static List<String> honoured(Operation operation) {
        return Stream.of(HttpEndpoint.values()).filter(row -> operationsOf(row).anyMatch(operation::equals))
                .flatMap(row -> Stream.of(Parameter.values())
                        .filter(each -> row.treatment(each) == ParameterHandling.HONOURED))
                .map(Parameter::text).distinct().toList();
    }

    private static Stream<Operation> operationsOf(HttpEndpoint row) {
        return row.methods().stream().map(method -> method.toLowerCase(Locale.ROOT))
                .flatMap(method -> row.routes().stream().map(route -> new Operation(method, route)));
    }

    private static String name(JsonNode parameter) {
        return parameter.get("name").asString();
    }
}
