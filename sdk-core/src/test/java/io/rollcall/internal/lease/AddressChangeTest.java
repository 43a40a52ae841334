package io.rollcall.internal.lease;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.internal.address.HostAddress;
import io.rollcall.model.ServiceInstance;
import io.rollcall.registry.RegistryException;
import io.rollcall.testing.ScriptedRegistry.RequestKind;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The machine's addresses change while an instance is registered. Renewals are 10 s apart. */
class AddressChangeTest extends RegistrarFixture {
    private static final String OLD_ADDRESS = "192.0.2.7";
    private static final String NEW_ADDRESS = "192.0.2.8";

    /** Address detection returns the first address in this list. */
    private final List<String> addresses = new ArrayList<>(List.of(OLD_ADDRESS));

    @BeforeEach
    void detectAddresses() {
        ownAddress = new HostAddress() {
            @Override
            public String get() {
                return addresses.get(0);
            }

            @Override
            public boolean isLost(String address) {
                return !addresses.contains(address);
            }

            @Override
            public @Nullable String replacementFor(String lostAddress) {
                return addresses.isEmpty() ? null : get();
            }
        };
    }

    private LeaseLoop registerAndRun(ServiceInstance.Builder instance) {
        LeaseLoop loop = register(instance.port(8080).build());
        time.runDue();
        return loop;
    }

    private List<String> registryEntries() {
        return registry.registered().stream()
                .map(instance -> instance.id() + " at " + instance.host())
                .toList();
    }

    @Test
    void registersTheNewAddressAfterTwoRenewalsWithoutTheOldAddress() {
        registerAndRun(ServiceInstance.named("orders"));
        addresses.set(0, NEW_ADDRESS);

        time.advance(ofSeconds(25));
        assertThat(registryEntries()).containsExactly("orders-192.0.2.7-8080 at " + OLD_ADDRESS);
        time.advance(ofSeconds(9));
        assertThat(registryEntries()).containsExactly("orders-192.0.2.8-8080 at " + NEW_ADDRESS);
    }

    @Test
    void chosenIdMovesToTheNewAddress() {
        registerAndRun(ServiceInstance.named("orders").id("o-1"));
        addresses.set(0, NEW_ADDRESS);

        time.advance(ofMinutes(1));

        assertThat(registryEntries()).containsExactly("o-1 at " + NEW_ADDRESS);
        assertThat(registry.requestKinds()).doesNotContain(RequestKind.DEREGISTER);
    }

    @Test
    void keepsAnAddressThatStillExistsOrReturnsSoon() {
        registerAndRun(ServiceInstance.named("orders").id("o-1"));
        addresses.add(0, NEW_ADDRESS);

        for (int i = 0; i < 5; i++) {
            time.advance(ofSeconds(30));
            addresses.remove(OLD_ADDRESS);
            time.advance(ofSeconds(15));
            addresses.add(OLD_ADDRESS);
        }

        assertThat(registryEntries()).containsExactly("o-1 at " + OLD_ADDRESS);
    }

    @Test
    void keepsTheAddressUntilThereIsAReplacement() {
        registerAndRun(ServiceInstance.named("orders").id("o-1"));
        addresses.clear();
        time.advance(ofMinutes(5));
        assertThat(registryEntries()).containsExactly("o-1 at " + OLD_ADDRESS);

        addresses.add(NEW_ADDRESS);
        time.advance(ofSeconds(11));

        assertThat(registryEntries()).containsExactly("o-1 at " + NEW_ADDRESS);
    }

    @Test
    void neverChangesAConfiguredAddress() {
        registerAndRun(ServiceInstance.named("orders").id("set").host(OLD_ADDRESS));
        registerAndRun(ServiceInstance.named("orders").id("updated")).update(instance -> instance.host("192.0.2.9"));
        addresses.set(0, NEW_ADDRESS);

        time.advance(ofMinutes(5));

        assertThat(registryEntries()).containsExactly("set at " + OLD_ADDRESS, "updated at 192.0.2.9");
    }

    @Test
    void retriesTheRemovalOfTheFormerEntry() {
        registry.setLease(ofMinutes(10), ofSeconds(10));
        registerAndRun(ServiceInstance.named("orders"));
        registry.beforeRequest(request -> {
            if (request.kind() == RequestKind.DEREGISTER) {
                throw new RegistryException(RegistryException.Kind.TIMEOUT, "scripted");
            }
        });
        addresses.set(0, NEW_ADDRESS);
        time.advance(ofMinutes(1));
        assertThat(registryEntries()).hasSize(2);

        registry.heal();
        time.advance(ofSeconds(11));

        assertThat(registryEntries()).containsExactly("orders-192.0.2.8-8080 at " + NEW_ADDRESS);
    }
}
