package io.rollcall.internal.call.delegated;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.http.RollcallHeaders;
import io.rollcall.model.RequestContext;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;

class StoppingInstanceTest extends DelegatedCallFixture {
    @Test
    void isAvoidedDuringItsDrainButNotAfterRestartOnSamePort() throws IOException {
        DelegatedAttempt attempt = call().startFirstAttempt();
        String generation = Long.toString(attempt.instance().generation());
        attempt.responded(200, Map.of(RollcallHeaders.STOPPING, generation)::get);
        attempt.close();

        time.advance(Duration.ofSeconds(7));
        balancer.tick();
        assertThat(balancer.eligibleInstances(RequestContext.empty())).hasSize(2);

        time.advance(Duration.ofSeconds(2));
        balancer.tick();
        assertThat(balancer.eligibleInstances(RequestContext.empty())).hasSize(3);
    }
}
