package io.rollcall.spring.internal.config;

import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.registry.internal.text.TextFile;
import io.rollcall.rules.CallerIdentity;
import io.rollcall.rules.RuleDocument;
import io.rollcall.rules.RuleException;
import io.rollcall.spring.InvalidSettingException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.core.io.FileSystemResource;
import org.springframework.core.io.Resource;
import org.springframework.core.io.ResourceLoader;
import org.springframework.util.ResourceUtils;

/** The rule file that {@code rollcall.rules} refers to, which can be any Spring resource. This class is immutable. */
final class RulesFile {
    private static final Logger LOG = LoggerFactory.getLogger(RulesFile.class);
    private static final String PROPERTY = "rollcall.rules";
    /** Limits how many bytes are read. The rule parser enforces a lower size limit. */
    private static final int MAX_BYTES = 2 << 20;

    private final String location;
    private final Resource resource;

    /**
     * Resolves the rule file without reading it.
     *
     * @param location a Spring resource location or a file path
     */
    RulesFile(String location, ResourceLoader resources) {
        this.location = location;
        this.resource =
                ResourceUtils.isUrl(location) ? resources.getResource(location) : new FileSystemResource(location);
    }

    /** Returns the path to watch for changes, or an empty optional if the resource is not a file on disk. */
    Optional<Path> file() {
        try {
            return resource.isFile() ? Optional.of(resource.getFile().toPath()) : Optional.empty();
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    /**
     * Reads and parses the rule file.
     *
     * @param base returns the policy of a service before the rules are applied
     * @throws InvalidSettingException if the file cannot be read or is invalid
     */
    RuleDocument read(CallerIdentity caller, Function<String, ServicePolicy> base) {
        try (var in = resource.getInputStream()) {
            String text = TextFile.decode(in.readNBytes(MAX_BYTES));
            RuleDocument rules = RuleDocument.parse(text, location, caller, base);
            if (file().isEmpty()) { // The watcher of a file logs the warnings itself.
                rules.warnings().forEach(warning -> LOG.warn("{}", warning));
            }
            return rules;
        } catch (IOException e) {
            throw new InvalidSettingException(
                    PROPERTY,
                    "\"" + location + "\" cannot be read: " + e + " (expected: a file or resource with rules)",
                    "Correct " + PROPERTY + ". Valid examples are file:rules.yaml and classpath:rules.yaml.");
        } catch (RuleException e) {
            throw new InvalidSettingException(
                    PROPERTY,
                    String.valueOf(e.getMessage()),
                    "Correct " + location + ". See docs/reference/rule-files.md for the format.");
        }
    }
}
