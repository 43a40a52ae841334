package io.rollcall.spring.propagation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.Rollcall;
import io.rollcall.spring.InvalidSettingException;
import io.rollcall.spring.autoconfigure.RollcallAutoConfiguration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.WebApplicationContextRunner;

/** Tests which headers are propagated, and when propagation is set up. */
class PropagatedNamesTest {
    private final WebApplicationContextRunner app = new WebApplicationContextRunner()
            .withConfiguration(
                    AutoConfigurations.of(RollcallAutoConfiguration.class, RollcallPropagationAutoConfiguration.class))
            .withPropertyValues("rollcall.registry=http://localhost:9");

    @Test
    void extractsOnlyListedHeaders() {
        Map<String, List<String>> request =
                Map.of("x-canary", List.of("true"), "x-team", List.of("a", "b"), "x-other", List.of("1"));

        assertThat(new PropagatedNames(List.of("X-Canary", "x-team", "x-absent"))
                        .of(request::get)
                        .values())
                .isEqualTo(Map.of("x-canary", "true", "x-team", "a,b"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"a\r\nX-Injected: 1", "a\u0000b", "\u00e4", "\u007f"})
    void dropsInvalidHeaderValue(String value) {
        assertThat(extractHeaders(value)).isEmpty();
    }

    @Test
    void dropsValueOverOneKibibyteInsteadOfTruncating() {
        assertThat(extractHeaders("v".repeat(1_024))).hasSize(1);
        assertThat(extractHeaders("v".repeat(1_025))).isEmpty();
    }

    @Test
    void readsMissingHeaderFromBaggage() {
        Map<String, List<String>> request = Map.of(
                "baggage", List.of("user=1, X-Lane = pr%20417;ttl=1", "x-broken=%zz,x-own=2"), "x-own", List.of("1"));

        assertThat(new PropagatedNames(List.of("x-lane", "x-own", "x-broken"))
                        .of(request::get)
                        .values())
                .isEqualTo(Map.of("x-lane", "pr 417", "x-own", "1"));
    }

    @Test
    void propagatesLaneHeader() {
        app.withPropertyValues("rollcall.lanes.header=X-Lane").run(context -> {
            assertThat(context.getBean(PropagatedNames.class).names()).containsExactly("x-lane");
            assertThat(context.getBean(Rollcall.class)
                            .service("orders")
                            .policy()
                            .laneHeader())
                    .isEqualTo("x-lane");
        });
    }

    private static Map<String, String> extractHeaders(String value) {
        return new PropagatedNames(List.of("x-canary"))
                .of(name -> List.of(value))
                .values();
    }

    @ParameterizedTest
    @ValueSource(strings = {"x canary", "", "x-canary:", "Content-Length", "transfer-encoding", "Host"})
    void rejectsInvalidAndMessageSpecificHeaderNames(String name) {
        assertThatThrownBy(() -> new PropagatedNames(List.of(name)))
                .isInstanceOf(InvalidSettingException.class)
                .hasMessageStartingWith("rollcall.propagation.headers: \"" + name + "\" (expected: ");
    }

    @Test
    void propagatesNothingWithoutRollcall() {
        app.withPropertyValues("rollcall.propagation.headers=x-canary", "rollcall.enabled=false")
                .run(context -> assertThat(context).doesNotHaveBean(PropagatedNames.class));
        app.withPropertyValues("rollcall.propagation.headers=x-canary")
                .run(context -> assertThat(context).hasBean("rollcallCallerFilter"));
    }
}
