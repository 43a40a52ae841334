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
class AddressChangeTest extends OnVirtualTime {
    private static final String OLD = "192.0.2.7";
    private static final String NEW = "192.0.2.8";

    /** Address detection returns the first address in this list. */
    private final List<String> addresses = new ArrayList<>(List.of(OLD));

    @BeforeEach
    void detectAddresses() {
        ownAddress = new HostAddress() {
            @Override
            public String get() {
                return addresses.get(0);
            }

            @Override
            public boolean isGone(String address) {
                return !addresses.contains(address);
            }

            @Override
            public @Nullable String replacementFor(String gone) {
                return addresses.isEmpty() ? null : get();
            }
        };
    }

    private LeaseLoop registered(ServiceInstance.Builder instance) {
        LeaseLoop loop = register(instance.port(8080).build());
        time.runDue();
        return loop;
    }

    private List<String> listed() {
        return registry.registered().stream()
                .map(instance -> instance.id() + " at " + instance.host())
                .toList();
    }

    @Test
    void registersTheNewAddressAfterTwoRenewalsWithoutTheOldAddress() {
        registered(ServiceInstance.named("orders"));
        addresses.set(0, NEW);

        time.advance(ofSeconds(25));
        assertThat(listed()).containsExactly("orders-192.0.2.7-8080 at " + OLD);
        time.advance(ofSeconds(9));
        assertThat(listed()).containsExactly("orders-192.0.2.8-8080 at " + NEW);
    }

    @Test
    void chosenIdMovesToTheNewAddress() {
        registered(ServiceInstance.named("orders").id("o-1"));
        addresses.set(0, NEW);

        time.advance(ofMinutes(1));

        assertThat(listed()).containsExactly("o-1 at " + NEW);
        assertThat(registry.requestKinds()).doesNotContain(RequestKind.DEREGISTER);
    }

    @Test
    void keepsAnAddressThatStillExistsOrReturnsSoon() {
        registered(ServiceInstance.named("orders").id("o-1"));
        addresses.add(0, NEW);

        for (int i = 0; i < 5; i++) {
            time.advance(ofSeconds(30));
            addresses.remove(OLD);
            time.advance(ofSeconds(15));
            addresses.add(OLD);
        }

        assertThat(listed()).containsExactly("o-1 at " + OLD);
    }

    @Test
    void keepsTheAddressUntilThereIsAReplacement() {
        registered(ServiceInstance.named("orders").id("o-1"));
        addresses.clear();
        time.advance(ofMinutes(5));
        assertThat(listed()).containsExactly("o-1 at " + OLD);

        addresses.add(NEW);
        time.advance(ofSeconds(11));

        assertThat(listed()).containsExactly("o-1 at " + NEW);
    }

    @Test
    void neverChangesAConfiguredAddress() {
        registered(ServiceInstance.named("orders").id("set").host(OLD));
        registered(ServiceInstance.named("orders").id("updated")).update(instance -> instance.host("192.0.2.9"));
        addresses.set(0, NEW);

        time.advance(ofMinutes(5));

        assertThat(listed()).containsExactly("set at " + OLD, "updated at 192.0.2.9");
    }

    @Test
    void retriesTheRemovalOfTheFormerEntry() {
        registry.grants(ofMinutes(10), ofSeconds(10));
        registered(ServiceInstance.named("orders"));
        registry.before(request -> {
            if (request.kind() == RequestKind.DEREGISTER) {
                throw new RegistryException(RegistryException.Kind.TIMEOUT, "scripted");
            }
        });
        addresses.set(0, NEW);
        time.advance(ofMinutes(1));
        assertThat(listed()).hasSize(2);

        registry.heals();
        time.advance(ofSeconds(11));

        assertThat(listed()).containsExactly("orders-192.0.2.8-8080 at " + NEW);
    }
}
