package io.rollcall.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.registry.ServiceView;
import io.rollcall.registry.internal.view.ClockRevisions;
import io.rollcall.registry.support.InvalidEntries;
import io.rollcall.testing.VirtualScheduler;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** Tests two streams that report the same slices in any order. */
class NamespaceSlicesTest {
    private static final Set<String> BOTH = Set.of("orders", "orders-pr-417");
    private static final JsonNode WHOLE = slice().json();
    private static final JsonNode PART =
            slice().label("rollcall.io/service", "orders").json();

    private final ClockRevisions revisions = new ClockRevisions(new VirtualScheduler());
    private final NamespaceSlices followed = new NamespaceSlices(
            BOTH,
            new SliceReader(
                    new InvalidEntries("cluster", (service, count) -> {}),
                    null,
                    new NamespaceServices(NamespaceServices.LABEL, "", BOTH)),
            revisions);
    private final Map<String, Integer> instances = new HashMap<>();

    private static Slice slice() {
        return Slice.ready("orders-pr-417", "a", "10.0.0.5");
    }

    private void publish(List<ServiceView> changed) {
        changed.forEach(view -> instances.put(view.service(), view.instances().size()));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aPartThatBecomesAServiceOfItsOwnKeepsItsInstances(boolean partsFirst) {
        publish(followed.replaceSlices(false, List.of(PART), revisions.next()));
        publish(followed.replaceSlices(true, List.of(PART), revisions.next()));
        assertThat(instances).containsEntry("orders", 1).containsEntry("orders-pr-417", 0);

        // The slice disappears from the stream of parts.
        if (partsFirst) {
            publish(followed.removeSlice(PART));
            publish(followed.updateSlice(WHOLE));
        } else {
            publish(followed.updateSlice(WHOLE));
            publish(followed.removeSlice(PART));
        }

        assertThat(instances).containsEntry("orders", 0).containsEntry("orders-pr-417", 1);
    }
}
