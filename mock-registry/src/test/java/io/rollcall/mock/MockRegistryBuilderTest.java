package io.rollcall.mock;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.lang.reflect.Method;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class MockRegistryBuilderTest {

    static Stream<Method> methodsThatTakeObjects() {
        return Stream.of(MockRegistryBuilder.class.getMethods())
                .filter(method -> method.getReturnType() == MockRegistryBuilder.class)
                .filter(method -> !method.getParameterTypes()[0].isPrimitive());
    }

    @ParameterizedTest
    @MethodSource("methodsThatTakeObjects")
    void rejectsNullAndNamesTheMethod(Method method) {
        assertThatThrownBy(() -> method.invoke(MockRegistry.builder(), new Object[method.getParameterCount()]))
                .cause()
                .isInstanceOf(NullPointerException.class)
                .hasMessageStartingWith(method.getName());
    }

    @Test
    void errorsNameTheBuilderMethod() {
        assertThatThrownBy(() -> MockRegistry.builder().streamKeepAlive(Duration.ZERO))
                .hasMessageStartingWith("streamKeepAlive: ");
        assertThatThrownBy(() -> MockRegistry.builder()
                        .selfPreservation(Duration.ofSeconds(-1))
                        .start())
                .hasMessageStartingWith("selfPreservation: ");
    }
}
