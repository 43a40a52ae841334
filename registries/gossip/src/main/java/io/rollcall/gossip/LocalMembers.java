package io.rollcall.gossip;

import io.rollcall.model.ServiceInstance;
import io.rollcall.registry.BackendContext;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * The members that this process runs in one cluster, one for each registry URL in use. An entry never expires while its
 * member runs. After a failover, each change must therefore also reach the member that announced the instance before.
 *
 * <p><b>Concurrency.</b> All endpoints of a registry share one object, which is thread-safe. Call {@link #announce} and
 * {@link #withdraw} on the thread of the given member. The other members apply the change on their own threads.
 */
final class LocalMembers {
    private final Set<LocalMember> members = ConcurrentHashMap.newKeySet();

    static LocalMembers of(BackendContext context) {
        return context.scope().get(LocalMembers.class, LocalMembers::new);
    }

    void announce(LocalMember currentMember, ServiceInstance instance) {
        members.add(currentMember);
        applyChange(currentMember, instance, member -> member.announce(instance));
    }

    void withdraw(LocalMember currentMember, ServiceInstance instance) {
        applyChange(currentMember, instance, member -> member.withdraw(instance));
    }

    private void applyChange(LocalMember currentMember, ServiceInstance instance, Consumer<LocalMember> change) {
        change.accept(currentMember);
        for (LocalMember otherMember : members) {
            if (!otherMember.equals(currentMember)) {
                otherMember.call(() -> {
                    ServiceInstance announcedInstance = otherMember.findInstance(instance);
                    if (announcedInstance != null && announcedInstance.generation() <= instance.generation()) {
                        change.accept(otherMember);
                    }
                    return true;
                });
            }
        }
    }
}
