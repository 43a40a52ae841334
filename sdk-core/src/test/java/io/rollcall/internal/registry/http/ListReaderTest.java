package io.rollcall.internal.registry.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.model.ServiceInstance;
import io.rollcall.registry.Departure;
import io.rollcall.registry.ServiceView;
import io.rollcall.registry.internal.json.UnreadableException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that consecutive lists reuse the objects of unchanged instances, and of no others. */
class ListReaderTest {
    private final List<String> invalidEntryReports = new ArrayList<>();
    private final ListReader reader = new WireFormat(
                    "registry", (service, count) -> invalidEntryReports.add(service + " " + count))
            .newListReader();

    private static String entry(String id, int port) {
        return "{\"instanceId\":\"" + id + "\",\"serviceName\":\"orders\",\"ip\":\"10.0.0.1\",\"port\":" + port
                + ",\"status\":\"UP\",\"metadata\":{\"x\":\"}],{\"}}";
    }

    private static String list(String... entries) {
        return "{\"serviceName\":\"orders\",\"revision\":7,\"instances\":[" + String.join(",", entries) + "]}";
    }

    private List<ServiceInstance> read(String json) throws UnreadableException {
        return reader.read(json.getBytes(UTF_8), null).instances();
    }

    @Test
    void reusesUnchangedInstance() throws UnreadableException {
        List<ServiceInstance> before = read(list(entry("a", 1), entry("b", 1), entry("c", 1), entry("d", 1)));
        List<ServiceInstance> after = read(list(entry("a", 1), entry("b", 2), entry("c", 1), entry("d", 1)));

        assertThat(after.get(0)).isSameAs(before.get(0));
        assertThat(after.get(1).port()).isEqualTo(2);
        assertThat(after.get(2)).isSameAs(before.get(2));
        assertThat(after.get(3)).isSameAs(before.get(3));
    }

    @Test
    void reusesInstanceWhenOthersAreAddedOrRemoved() throws UnreadableException {
        ServiceInstance last = read(list(entry("b", 1), entry("c", 1), entry("e", 1), entry("f", 1)))
                .get(3);

        assertThat(read(list(entry("a", 1), entry("e", 1), entry("f", 1))))
                .last()
                .isSameAs(last);
        assertThat(read(list(entry("b", 1), entry("d", 1), entry("e", 1), entry("f", 1))))
                .last()
                .isSameAs(last);
    }

    @Test
    void acceptsWhitespaceAndDifferentOrder() throws UnreadableException {
        List<ServiceInstance> original = read(list(entry("a", 1), entry("b", 2)));

        assertThat(read(list(entry("b", 2), entry("a", 1)))).containsExactly(original.get(1), original.get(0));
        assertThat(read(list(" " + entry("a", 1) + "\n", " " + entry("b", 2)))).isEqualTo(original);
        assertThat(read("\uFEFF" + list(entry("a", 1), entry("b", 2)))).isEqualTo(original);
        assertThat(reader.read(list(entry("a", 1), entry("b", 2)).getBytes(UTF_16BE), null)
                        .instances())
                .isEqualTo(original);
        assertThat(read(list(entry("a", 1), entry("b", 2)))).isEqualTo(original);
    }

    @Test
    void reusesEntryOnlyForSameService() throws UnreadableException {
        read(list(entry("a", 1)));

        String other = list(entry("a", 1)).replaceFirst("orders", "users");

        assertThat(read(other)).isEmpty();
        assertThat(invalidEntryReports).containsExactly("users 1");
        assertThatThrownBy(() -> read(list(entry("a", 1)).replace("]}", "],\"serviceName\":\"users\"}")))
                .isInstanceOf(UnreadableException.class);
    }

    @Test
    void illegalEntriesAreReportedEachTime() throws UnreadableException {
        String json = list(entry("a", 1), entry("b", 0), "7", entry("c", 1));

        assertThat(read(json)).hasSize(2);
        assertThat(read(json)).hasSize(2);
        assertThat(invalidEntryReports).containsExactly("orders 2", "orders 2");
    }

    @Test
    void reportsSuspectsEachTime() throws UnreadableException {
        byte[] json = list(entry("a", 1), entry("b", 1).replace("{\"i", "{\"suspect\":true,\"i"))
                .getBytes(UTF_8);

        ServiceView before = reader.read(json, null);
        ServiceView after = reader.read(json, null);

        assertThat(before.suspects()).containsExactly("b");
        assertThat(after).isEqualTo(before);
    }

    @Test
    void acceptsFieldsBeforeAndAfterInstances() throws UnreadableException {
        String departures = "],\"departures\":[{\"instanceId\":\"c\",\"reason\":\"drained\"}] , \"x\":{}}";
        byte[] json = list(entry("a", 1), entry("b\\\"]", 1))
                .replace("]}", departures)
                .getBytes(UTF_8);

        for (int i = 0; i < 2; i++) {
            ServiceView view = reader.read(json, null);

            assertThat(view.instances()).extracting(ServiceInstance::id).containsExactly("a");
            assertThat(view.departures()).containsExactly(Map.entry("c", Departure.DRAINED));
        }
    }

    @Test
    void rejectsTruncatedList() throws UnreadableException {
        byte[] json = list(entry("a", 1), entry("b", 1)).getBytes(UTF_8);
        reader.read(json, null);

        for (int length = 0; length < json.length; length++) {
            byte[] part = Arrays.copyOf(json, length);
            assertThatThrownBy(() -> reader.read(part, null))
                    .as(new String(part, UTF_8))
                    .isInstanceOf(UnreadableException.class);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "[,]",
                "[{},]",
                "[,{}]",
                "[{}{}]",
                "[{}]]",
                "[{]",
                "[{}},",
                "[{\"x\":1]]",
                "[1 2]",
                "[],\"instances\":[]"
            })
    void rejectsListWithInvalidJsonEntry(String instances) {
        byte[] json = ("{\"serviceName\":\"orders\",\"revision\":7,\"instances\":" + instances + "}").getBytes(UTF_8);

        assertThatThrownBy(() -> reader.read(json, null)).isInstanceOf(UnreadableException.class);
    }

    @ParameterizedTest
    @ValueSource(strings = {"\"x\":\"\u00FC\",", "\"x\":[{\"y\":\"\u00FC\"}],", "\"incarnation\":\"\u00FC\","})
    void rejectsInvalidUtf8Anywhere(String field) {
        byte[] json = list(entry("a", 1)).replaceFirst("\\{", "{" + field).getBytes(ISO_8859_1);

        assertThatThrownBy(() -> reader.read(json, null)).isInstanceOf(UnreadableException.class);
    }
}
