package io.rollcall.internal.registry.guard;

import io.rollcall.registry.RegistryException;
import io.rollcall.registry.ServiceView;
import io.rollcall.registry.WatchListener;
import org.jspecify.annotations.Nullable;

/** Ignores all events. */
class NoOpListener implements WatchListener {
    @Override
    public void onChange(ServiceView view) {}

    @Override
    public void onKeepAlive() {}

    @Override
    public void onEnd(@Nullable RegistryException cause) {}
}
