package com.example;

import io.rollcall.Rollcall;
import io.rollcall.loadbalancer.Selection;
import io.rollcall.model.Outcome;
import io.rollcall.model.RequestContext;
import io.smallrye.mutiny.Uni;
import io.smallrye.stork.api.ServiceDiscovery;
import io.smallrye.stork.api.ServiceInstance;
import io.smallrye.stork.api.config.ServiceConfig;
import io.smallrye.stork.api.config.ServiceDiscoveryType;
import io.smallrye.stork.impl.DefaultServiceInstance;
import io.smallrye.stork.spi.ServiceDiscoveryProvider;
import io.smallrye.stork.spi.StorkInfrastructure;
import java.util.List;

@ServiceDiscoveryType("rollcall")
public class RollcallDiscovery
        implements ServiceDiscoveryProvider<RollcallConfiguration> {
    public static volatile Rollcall rollcall; // Set this field at startup.

    @Override
    public ServiceDiscovery createServiceDiscovery(
            RollcallConfiguration config, String name,
            ServiceConfig service, StorkInfrastructure stork) {
        return () -> Uni.createFrom()
                .item(() -> List.of(
                        toStork(rollcall.service(name).select(RequestContext.empty()))));
    }

    private static ServiceInstance toStork(Selection selection) {
        var instance = selection.instance();
        long id = instance.id().hashCode();
        return new DefaultServiceInstance(
                id, instance.host(), instance.port(), instance.secure()) {
            @Override
            public boolean gatherStatistics() {
                return true;
            }

            @Override
            public void recordEnd(Throwable failure) {
                selection.complete(
                        failure == null ? Outcome.SUCCESS : Outcome.CONNECTION_ERROR);
            }
        };
    }
}
