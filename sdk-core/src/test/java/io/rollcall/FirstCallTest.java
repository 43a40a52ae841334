package io.rollcall;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.mock.MockRegistry;
import io.rollcall.testing.process.ChildProcess;
import java.io.IOException;
import java.util.List;
import okhttp3.Request;
import okhttp3.Response;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks that a process loads no unnecessary classes for its first call. */
@Tag("process")
class FirstCallTest {

    /** Connects to the registry in its argument, and calls a service once. */
    static final class Caller {
        public static void main(String[] args) throws IOException {
            Request request = new Request.Builder().url("http://orders/").build();
            try (Response response =
                    Rollcall.connect(args[0]).httpClient().newCall(request).execute()) {
                System.exit(response.isSuccessful() ? 0 : 1);
            }
        }
    }

    /**
     * The JVM generates a record's equals and hashCode on first use, which is slower than building the routing plan.
     */
    @Test
    void needsNoGeneratedMethodsOfRecords() {
        try (MockRegistry registry =
                MockRegistry.builder().refreshCallers(false).start()) {
            registry.upstream("orders").instances(1).start();
            try (ChildProcess caller = ChildProcess.start(
                    Caller.class, List.of("-Xlog:class+load"), registry.uri().toString())) {
                assertThat(caller.awaitExit()).isZero();
                assertThat(caller.lines())
                        .anyMatch(line -> line.contains(" io.rollcall.loadbalancer.internal.plan.Plan "))
                        .noneMatch(line -> line.contains(" java.lang.runtime.ObjectMethods "));
            }
        }
    }
}
