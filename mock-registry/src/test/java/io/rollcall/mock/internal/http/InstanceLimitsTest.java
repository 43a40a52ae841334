package io.rollcall.mock.internal.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.mock.instance.RejectedRequestException;
import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;
import tools.jackson.core.exc.StreamReadException;

/** Checks the registry's limits and openapi.yaml against the test cases that are shared with the SDK. */
@Tag("extended")
class InstanceLimitsTest {
    private static final Pattern ESCAPE = Pattern.compile("<U\\+([0-9A-F]+)>|<(.)\\*([0-9]+)>|<empty>");

    private final JsonReader reader = new JsonReader();
    private final Contract contract = new Contract();

    @ParameterizedTest(name = "{0} {1}: {2}, {4}")
    @CsvFileSource(
            files = "../mock-registry/contract/instance-limits.csv",
            delimiter = '|',
            numLinesToSkip = 1,
            quoteCharacter = '~',
            maxCharsPerColumn = 4096)
    void enforcesLimitsOfContract(String field, String value, String validity, String schema, String reason) {
        String json = registration(field, unescape(value));
        ThrowingCallable parse = () -> reader.readRegistration(json.getBytes(StandardCharsets.US_ASCII));

        if (validity.equals("yes")) {
            assertThatCode(parse).as(reason).doesNotThrowAnyException();
            assertThat(contract.faultsBySchema("Registration", json)).as(reason).isEmpty();
        } else {
            assertThatThrownBy(parse)
                    .as(reason)
                    .isInstanceOfAny(RejectedRequestException.class, ProblemException.class)
                    .hasMessageContaining("(expected: ");
            if ("parser".equals(schema)) {
                assertThatThrownBy(() -> contract.faultsBySchema("Registration", json))
                        .isInstanceOf(StreamReadException.class);
                return;
            }
            assertThat(contract.faultsBySchema("Registration", json).isEmpty())
                    .as("the schema accepts it: %s", reason)
                    .isEqualTo("weaker".equals(schema));
        }
    }

    private static String registration(String field, String value) {
        return switch (field) {
            case "name" -> json(quote(value), quote("10.0.0.1"), "8080", "\"instanceId\":" + quote(value));
            case "service" -> json(quote(value), quote("10.0.0.1"), "8080", "\"metadata\":{}");
            case "id" -> jsonWith("\"instanceId\":" + quote(value));
            case "host" -> json(quote("orders"), quote(value), "8080", "\"metadata\":{}");
            case "port" -> json(quote("orders"), quote("10.0.0.1"), value, "\"metadata\":{}");
            case "generation", "timestamp" -> jsonWith(quote(field) + ":" + value);
            case "metadata-key" -> jsonWith("\"metadata\":{" + quote(value) + ":\"v\"}");
            case "metadata-value" -> jsonWith("\"metadata\":{\"k\":" + quote(value) + "}");
            case "metadata-count" -> jsonWith("\"metadata\":{" + entries(Integer.parseInt(value)) + "}");
            case "weight", "version" -> jsonWith("\"metadata\":{" + quote(field) + ":" + quote(value) + "}");
            default -> throw new AssertionError(field + " is no field that this test knows");
        };
    }

    private static String jsonWith(String extraFields) {
        return json(quote("orders"), quote("10.0.0.1"), "8080", extraFields);
    }

    private static String json(String service, String ip, String port, String extraFields) {
        return "{\"serviceName\":" + service + ",\"ip\":" + ip + ",\"port\":" + port + "," + extraFields + "}";
    }

    private static String entries(int count) {
        return IntStream.range(0, count).mapToObj(i -> "\"k" + i + "\":\"v\"").collect(Collectors.joining(","));
    }

    /** Quotes a string as ASCII-only JSON, so that unpaired surrogates are preserved. */
    private static String quote(String text) {
        return text.chars().mapToObj(c -> "\\u%04x".formatted(c)).collect(Collectors.joining("", "\"", "\""));
    }

    private static String unescape(String value) {
        return ESCAPE.matcher(value).replaceAll(escape -> {
            String text = "";
            if (escape.group(1) != null) {
                int code = Integer.parseInt(escape.group(1), 16);
                text = code <= 0xFFFF ? String.valueOf((char) code) : Character.toString(code);
            } else if (escape.group(2) != null) {
                text = escape.group(2).repeat(Integer.parseInt(escape.group(3)));
            }
            return Matcher.quoteReplacement(text);
        });
    }
}
