package io.rollcall.mock.internal.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.mock.MockRegistry;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that the validator detects violations, and that the contract lists every problem type in the code. */
class ContractTest {
    private final Contract contract = new Contract();

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '~',
            value = {
                "{\"ip\":\"a\",\"port\":1}",
                "{\"serviceName\":\"a b\",\"ip\":\"a\",\"port\":1}",
                "{\"serviceName\":\"a\",\"ip\":\"a\",\"port\":0}",
                "{\"serviceName\":\"a\",\"ip\":\"a\",\"port\":1,\"metadata\":{\"weight\":10001}}",
                "{\"serviceName\":\"a\",\"ip\":\"a\",\"port\":1,\"metadata\":{\"nested\":{}}}"
            })
    void findsViolationsInRequests(String body) {
        assertThat(contract.requestFaults("POST", "/services/register", body)).isNotEmpty();
    }

    @Test
    void findsViolationsInResponses() {
        String path = "/services/orders/instances";
        String validBody = "{\"serviceName\":\"orders\",\"revision\":1,\"incarnation\":\"i\",\"instances\":[]}";

        assertThat(contract.responseFaults("GET", path, 200, "application/json", validBody))
                .isEmpty();
        assertThat(contract.responseFaults("GET", path, 200, "application/json", "{}"))
                .isNotEmpty();
        assertThat(contract.responseFaults("GET", path, 200, "text/plain", validBody))
                .isNotEmpty();
        assertThat(contract.responseFaults("GET", path, 201, "application/json", validBody))
                .isNotEmpty();
    }

    @Test
    void namesEveryKindOfProblem() {
        List<String> types = StreamSupport.stream(
                        contract.document()
                                .at("/components/schemas/Problem/properties/type/enum")
                                .spliterator(),
                        false)
                .map(type -> type.stringValue())
                .toList();

        List<String> kinds = new ArrayList<>(List.of("urn:rollcall:problem:injected-fault"));
        for (ProblemDetail.Kind kind : ProblemDetail.Kind.values()) {
            kinds.add(kind.type());
        }
        assertThat(types).containsExactlyInAnyOrderElementsOf(kinds);
    }

    @Test
    void servesContractUnchanged() {
        try (MockRegistry registry = MockRegistry.start()) {
            Api.Response response = Api.of(registry).get("/openapi.yaml");

            assertThat(response.header("Content-Type")).isEqualTo("application/yaml");
            assertThat(response.body()).startsWith("openapi: 3.1.0");
        }
    }
}
