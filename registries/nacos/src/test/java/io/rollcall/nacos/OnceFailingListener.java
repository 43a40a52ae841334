package io.rollcall.nacos;

import io.rollcall.registry.ServiceView;
import io.rollcall.registry.test.RecordingListener;

/** Throws an error for the first view that has a given number of instances. */
final class OnceFailingListener extends RecordingListener {
    private final int instanceCount;
    private boolean hasFailed;

    OnceFailingListener(int instanceCount) {
        this.instanceCount = instanceCount;
    }

    @Override
    public void onChange(ServiceView view) {
        if (view.instances().size() == instanceCount && !hasFailed) {
            hasFailed = true;
            throw new StackOverflowError("on purpose");
        }
        super.onChange(view);
    }

    void awaitInstances(int count) {
        awaitView(view -> view.instances().size() == count);
    }
}
