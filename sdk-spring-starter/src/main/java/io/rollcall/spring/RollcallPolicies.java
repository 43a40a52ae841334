package io.rollcall.spring;

import io.rollcall.Rollcall;
import io.rollcall.RollcallBuilder;
import io.rollcall.loadbalancer.policy.ServicePolicies;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.rules.RuleDocument;
import io.rollcall.rules.RuleException;
import io.rollcall.rules.RuleWatcher;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.core.io.ResourceLoader;

/**
 * The policies of the application's {@link Rollcall}: the policies in the properties, changed by the rule document,
 * then by the {@link RollcallBuilderCustomizer}s. They change at run time with the rule file and with the environment;
 * invalid changes are logged, and the previous policies stay in force.
 *
 * <p><b>Concurrency.</b> Threadsafe. All fields except the last problem are guarded by this object.
 *
 * @since 0.1
 */
public final class RollcallPolicies implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RollcallPolicies.class);

    private final ResourceLoader resources;
    private final ObjectProvider<RollcallBuilderCustomizer> customizers;
    private StatedPolicies stated;
    private @Nullable RuleDocument rules;
    private @Nullable Rollcall rollcall;
    private @Nullable RuleWatcher watch;
    private volatile @Nullable String problem;

    /** @throws InvalidSettingException if the properties or the rule document are invalid */
    RollcallPolicies(
            RollcallProperties properties,
            ResourceLoader resources,
            ObjectProvider<RollcallBuilderCustomizer> customizers) {
        this.resources = resources;
        this.customizers = customizers;
        this.stated = StatedPolicies.of(properties);
        this.rules = read(stated);
    }

    private @Nullable RuleDocument read(StatedPolicies from) {
        return file(from)
                .map(file -> file.read(from.caller(), from.policies()::of))
                .orElse(null);
    }

    private Optional<RulesFile> file(StatedPolicies from) {
        return Optional.ofNullable(from.rules()).map(location -> new RulesFile(location, resources));
    }

    /** Sets the policies of {@code builder}, and lets the customizers change it. */
    synchronized void applyTo(RollcallBuilder builder) {
        ServicePolicies policies = stated.policies();
        builder.policies(rules == null ? policies : policies.with(rules.policies()));
        customizers.orderedStream().forEach(customizer -> customizer.customize(builder));
    }

    /** Changes the policies of {@code built} from now on. */
    synchronized void follow(Rollcall built) {
        rollcall = built;
        watch();
    }

    /**
     * Applies the policies in {@code now}.
     *
     * @throws InvalidSettingException if anything is refused; nothing changes then
     */
    synchronized void change(RollcallProperties now) {
        StatedPolicies next = StatedPolicies.of(now);
        boolean sameRules = isReadAlike(stated, next);
        RuleDocument nextRules = sameRules ? rules : read(next);
        boolean same = sameRules && next.policies().equals(stated.policies());
        stated = next;
        rules = nextRules;
        if (!sameRules) {
            close();
            problem = null;
        }
        if (!same) {
            apply();
        }
        if (watch == null) {
            watch();
        }
    }

    /** Whether the rule document results in the same policies as before. It only affects its own services. */
    private boolean isReadAlike(StatedPolicies before, StatedPolicies now) {
        return Objects.equals(before.rules(), now.rules())
                && before.caller().equals(now.caller())
                && (rules == null
                        || rules.policies().keySet().stream()
                                .allMatch(service -> before.policies()
                                        .of(service)
                                        .equals(now.policies().of(service))));
    }

    private synchronized ServicePolicy base(String service) {
        return stated.policies().of(service);
    }

    /** What the properties say, without rules and customizers. */
    synchronized StatedPolicies stated() {
        return stated;
    }

    private void apply() {
        Rollcall current = rollcall;
        if (current != null) {
            RollcallBuilder builder = Rollcall.builder();
            applyTo(builder);
            current.setPolicies(builder.policies());
        }
    }

    private void watch() {
        Path file = file(stated).flatMap(RulesFile::file).orElse(null);
        if (rollcall == null || file == null) {
            return;
        }
        try {
            watch = RuleWatcher.builder(file)
                    .caller(stated.caller())
                    .base(this::base)
                    .onRules(this::accepted)
                    .onRefused(this::refused)
                    .build()
                    .start();
        } catch (RuleException e) {
            refused(e);
        }
    }

    private synchronized void accepted(RuleDocument document) {
        rules = document;
        problem = null;
        apply();
    }

    private void refused(RuleException e) {
        problem = e.getMessage();
        LOG.warn("New rules were refused, the previous rules stay in force. {}", e.getMessage());
    }

    /** The location of the rule document; empty if there is none. */
    public synchronized Optional<String> rules() {
        return Optional.ofNullable(stated.rules());
    }

    /** Why the last change of the rules was refused, or empty if it was not. */
    public Optional<String> problem() {
        return Optional.ofNullable(problem);
    }

    /** Ends the watch of the file. */
    @Override
    public synchronized void close() {
        if (watch != null) {
            watch.close();
            watch = null;
        }
    }
}
