package io.rollcall.eureka;

import io.rollcall.eureka.LocalCopy.Contents;
import io.rollcall.registry.BackendContext;
import io.rollcall.registry.ServiceView;
import io.rollcall.registry.support.TimedViews;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * Adds the {@linkplain Applications#findAliases aliases} of a service to the response of a fetch. The aliases come from
 * the newest {@link LocalCopy} of any endpoint, because an endpoint has no current copy directly after a failover.
 *
 * <p>{@link TimedViews} takes a complete list after a failure as proof that the registry has kept its data. Aliases
 * from before the failure prove nothing, so this class checks them against the next update.
 *
 * <p><b>Concurrency.</b> All endpoints of a registry share one object. Views are built under its monitor, so they
 * cannot combine the aliases from before a restart with the incarnation after it.
 */
final class Aliases {
    private final TimedViews timedViews;
    /** The aliases that were added after a failure, by service. */
    private final Map<String, List<CompactInstance>> unconfirmedAliases = new HashMap<>();

    private @Nullable Contents contents;

    private Aliases(TimedViews timedViews) {
        this.timedViews = timedViews;
    }

    static Aliases of(BackendContext context, TimedViews timedViews) {
        return context.scope().get(Aliases.class, () -> new Aliases(timedViews));
    }

    /**
     * Applies {@code viewFactory} to {@code response} and its missing aliases. Ignores a copy older than
     * {@code maxAge}.
     */
    synchronized ServiceView buildView(
            String service,
            List<JsonNode> response,
            Duration maxAge,
            Function<List<JsonNode>, ServiceView> viewFactory) {
        if (contents == null || contents.requestedAt().hasElapsed(maxAge)) {
            return viewFactory.apply(response);
        }
        List<CompactInstance> aliases = findMissingAliases(service, response, contents.applications());
        if (!aliases.isEmpty() && timedViews.hasFailedSince(contents.revision())) {
            unconfirmedAliases.put(service, aliases);
        }
        return viewFactory.apply(
                Stream.concat(response.stream(), aliases.stream().map(CompactInstance::parse))
                        .toList());
    }

    /**
     * An application's URL lists no aliases, and the URL of a virtual address lists only those with the same spelling.
     */
    private static List<CompactInstance> findMissingAliases(
            String service, List<JsonNode> response, Applications applications) {
        boolean isApplication =
                response.stream().anyMatch(json -> json.path("app").asString("").equalsIgnoreCase(service));
        Set<String> ids = response.stream().map(InstanceInfo::id).collect(Collectors.toSet());
        return applications
                .findAliases(service, ids)
                .filter(alias -> isApplication || !alias.vipAddresses().contains(service))
                .toList();
    }

    /** Stores {@code newContents}, unless an update that started later has already completed. */
    synchronized void recordUpdate(Contents newContents) {
        if (contents != null && newContents.revision() < contents.revision()) {
            return;
        }
        contents = newContents;
        if (unconfirmedAliases.entrySet().stream()
                .anyMatch(entry -> hasLostAlias(newContents, entry.getKey(), entry.getValue()))) {
            timedViews.recordRestart();
        }
        unconfirmedAliases.clear();
    }

    private static boolean hasLostAlias(Contents newContents, String service, List<CompactInstance> aliases) {
        Set<String> ids = newContents.applications().findInstances(service).stream()
                .map(CompactInstance::id)
                .collect(Collectors.toSet());
        return aliases.stream().anyMatch(alias -> alias.status().equals("UP") && !ids.contains(alias.id()));
    }
}
