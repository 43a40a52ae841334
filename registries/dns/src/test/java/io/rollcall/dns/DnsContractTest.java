package io.rollcall.dns;

import io.rollcall.model.ServiceInstance;
import io.rollcall.registry.BackendContext;
import io.rollcall.registry.RegistryBackend;
import io.rollcall.registry.test.RegistryBackendContract;
import java.util.List;
import okhttp3.HttpUrl;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.xbill.DNS.Type;

/** Runs the backend contract against a real name server. */
@Tag("process")
class DnsContractTest extends RegistryBackendContract {
    @RegisterExtension
    static final KnotServer KNOT = new KnotServer();

    @Override
    protected RegistryBackend connect(BackendContext context) {
        return new DnsRegistryProvider().create(KNOT.uri("domain=shop.test&poll=1s"), context);
    }

    @Override
    protected void add(ServiceInstance instance) {
        boolean isIpv6 = instance.host().contains(":");
        KNOT.set("host", isIpv6 ? Type.A : Type.AAAA, List.of());
        KNOT.set("host", isIpv6 ? Type.AAAA : Type.A, List.of(instance.host()));
        KNOT.srv(instance.service(), "0 0 " + instance.port() + " host");
    }

    @Override
    protected void remove(ServiceInstance instance) {
        KNOT.srv(instance.service());
    }

    /** An address record needs a DNS name and an address. */
    @Override
    protected boolean canStore(ServiceInstance instance) {
        return instance.service().matches("[\\w.-]+") && instance.host().matches("[0-9.]+|.*:.*");
    }

    /** Keeps the fields that an SRV record can hold. */
    @Override
    protected ServiceInstance retainStoredFields(ServiceInstance instance) {
        return ServiceInstance.named(instance.service())
                .host(new HttpUrl.Builder()
                        .scheme("http")
                        .host(instance.host())
                        .build()
                        .host())
                .port(instance.port())
                .metadata("priority", "0")
                .build();
    }

    @Override
    protected boolean listsServices() {
        return false;
    }
}
