package io.rollcall.internal.registry.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.model.InvalidEntry;
import io.rollcall.model.ServiceInstance;
import io.rollcall.registry.Departure;
import io.rollcall.registry.ServiceView;
import io.rollcall.registry.internal.json.UnreadableException;
import io.rollcall.registry.support.InvalidEntries;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class ListChangesTest {
    private final ListReader lists = new ListReader(new InvalidEntries("test", (service, count) -> {}));

    private static String instance(String id, int port) {
        return "{'instanceId':'%s','ip':'10.0.0.1','port':%d,'status':'UP'}".formatted(id, port);
    }

    private ServiceView list(long revision, String... instances) throws UnreadableException {
        return lists.read(
                bytes("{'serviceName':'users','incarnation':'i','revision':%d,'instances':[%s]}"
                        .formatted(revision, String.join(",", instances))),
                "");
    }

    private ServiceView change(long baseRevision, String changed, String removed) throws UnreadableException {
        return Objects.requireNonNull(lists.applyChanges(changes(baseRevision, changed, removed)));
    }

    private static byte[] changes(long baseRevision, String changed, String removed) {
        return bytes("{'serviceName':'users','revision':%d,'since':%d,'changed':[%s],'removed':[%s]}"
                .formatted(baseRevision + 1, baseRevision, changed, removed));
    }

    private static byte[] bytes(String json) {
        return json.replace('\'', '"').getBytes(StandardCharsets.UTF_8);
    }

    private static List<String> ids(ServiceView view) {
        return view.instances().stream().map(ServiceInstance::id).toList();
    }

    @Test
    void createsNewObjectsOnlyForChangedInstances() throws UnreadableException {
        ServiceView before = list(5, instance("a", 1), instance("c", 3), instance("d", 4));

        ServiceView after =
                change(5, instance("c", 33) + "," + instance("b", 2), "{'instanceId':'a','reason':'drained'}");

        assertThat(ids(after)).containsExactly("b", "c", "d");
        assertThat(after.instances().get(1).port()).isEqualTo(33);
        assertThat(after.instances().get(2)).isSameAs(before.instances().get(2));
        assertThat(after.revision()).isEqualTo(6);
        assertThat(after.incarnation()).isEqualTo("i");
        assertThat(after.departures()).isEqualTo(Map.of("a", Departure.DRAINED));
    }

    @Test
    void appliesChangesOnlyToTheirBaseRevision() throws UnreadableException {
        assertThat(lists.applyChanges(changes(5, "", ""))).isNull();
        list(5, instance("a", 1));

        change(5, instance("b", 2), "");
        assertThat(ids(change(6, instance("c", 3), ""))).containsExactly("a", "b", "c");

        assertThat(lists.applyChanges(changes(6, "", ""))).isNull();
        assertThat(lists.applyChanges(changes(8, "", ""))).isNull();
    }

    @Test
    void addsNoDuplicatesToUnsortedList() throws UnreadableException {
        list(5, instance("c", 3), instance("a", 1), instance("b", 2));

        assertThat(ids(change(5, instance("c", 33), ""))).containsExactly("a", "b", "c");
    }

    @Test
    void clearsSuspectsAndRejectedEntriesWhenInstanceChanges() throws UnreadableException {
        list(5, instance("a", 1), instance("b", 0));
        ServiceView suspectView =
                change(5, "{'instanceId':'a','ip':'10.0.0.1','port':1,'status':'UP','suspect':true}", "");
        assertThat(suspectView.suspects()).containsExactly("a");
        assertThat(suspectView.invalidEntries()).extracting(InvalidEntry::id).containsExactly("b");

        ServiceView recoveredView = change(6, instance("a", 1) + "," + instance("b", 2), "");

        assertThat(recoveredView.suspects()).isEmpty();
        assertThat(recoveredView.invalidEntries()).isEmpty();
        assertThat(ids(recoveredView)).containsExactly("a", "b");
        assertThat(ids(change(7, instance("a", 0), ""))).containsExactly("b");
    }

    @Test
    void changesWithoutTheirArraysAreUnreadable() throws UnreadableException {
        list(5, instance("a", 1));

        assertThatThrownBy(() -> lists.applyChanges(bytes("{'serviceName':'users','revision':6,'since':5}")))
                .isInstanceOf(UnreadableException.class);
    }
}
