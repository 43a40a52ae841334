package io.rollcall.spring.cloud;

import io.rollcall.spring.internal.call.BalancedInstance;
import io.rollcall.spring.internal.call.MetadataFormat;
import java.util.Locale;

/** A Spring Cloud instance that includes a scheme, for clients that build URLs themselves. */
final class CloudInstance extends BalancedInstance {

    CloudInstance(io.rollcall.model.ServiceInstance instance) {
        this(instance, MetadataFormat.PLAIN);
    }

    CloudInstance(io.rollcall.model.ServiceInstance instance, MetadataFormat format) {
        super(instance, format);
    }

    /** Returns an instance whose service id is in upper case, as Eureka's client reports it. */
    static CloudInstance ofEureka(io.rollcall.model.ServiceInstance rollcallInstance) {
        CloudInstance instance = new CloudInstance(rollcallInstance);
        instance.setServiceId(rollcallInstance.service().toUpperCase(Locale.ROOT));
        return instance;
    }

    @Override
    public String getScheme() {
        return isSecure() ? "https" : "http";
    }
}
