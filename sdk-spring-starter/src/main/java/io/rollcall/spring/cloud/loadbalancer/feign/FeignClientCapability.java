package io.rollcall.spring.cloud.loadbalancer.feign;

import feign.Capability;
import feign.Client;
import io.rollcall.model.Internal;
import org.springframework.core.Ordered;

/**
 * Reaches the load-balancing clients that {@link FeignClientReplacement} cannot replace as beans: those in the
 * configuration class of a {@code @FeignClient}, those that Spring has created early, and subclasses.
 *
 * <p>This class is public only because Feign calls it by reflection.
 *
 * @hidden
 */
@Internal
public class FeignClientCapability implements Capability, Ordered {
    private final FeignClientReplacement replacement;

    FeignClientCapability(FeignClientReplacement replacement) {
        this.replacement = replacement;
    }

    @Override
    public Client enrich(Client client) {
        return replacement.wrap(client);
    }

    /** Runs first, because another capability would hide the client in its own wrapper. */
    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }
}
