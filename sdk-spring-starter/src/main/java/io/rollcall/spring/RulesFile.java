package io.rollcall.spring;

import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.rules.CallerIdentity;
import io.rollcall.rules.RuleDocument;
import io.rollcall.rules.RuleException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Function;
import org.springframework.core.io.FileSystemResource;
import org.springframework.core.io.Resource;
import org.springframework.core.io.ResourceLoader;
import org.springframework.util.ResourceUtils;

/** The rule document in {@code rollcall.rules}, a file or another resource of Spring. Immutable. */
final class RulesFile {
    private static final String PROPERTY = "rollcall.rules";
    /** The document's own limit is lower; this only limits reading. */
    private static final int MAX_BYTES = 2 << 20;

    private final String location;
    private final Resource resource;

    /** @param location of a resource, or the path of a file */
    RulesFile(String location, ResourceLoader resources) {
        this.location = location;
        this.resource =
                ResourceUtils.isUrl(location) ? resources.getResource(location) : new FileSystemResource(location);
    }

    /** The file, if the location is a file: other resources cannot change. */
    Optional<Path> file() {
        try {
            return resource.isFile() ? Optional.of(resource.getFile().toPath()) : Optional.empty();
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    /**
     * Reads it.
     *
     * @param base the policy of a service without it
     * @throws InvalidSettingException if it cannot be read or is invalid
     */
    RuleDocument read(CallerIdentity caller, Function<String, ServicePolicy> base) {
        try (var in = resource.getInputStream()) {
            String text = new String(in.readNBytes(MAX_BYTES), StandardCharsets.UTF_8);
            return RuleDocument.parse(text, location, caller, base);
        } catch (IOException e) {
            throw new InvalidSettingException(
                    PROPERTY,
                    "\"" + location + "\" cannot be read: " + e + " (expected: a file or resource with rules)",
                    "Correct " + PROPERTY + ", such as file:rules.yaml or classpath:rules.yaml.");
        } catch (RuleException e) {
            throw new InvalidSettingException(
                    PROPERTY, String.valueOf(e.getMessage()), "Correct " + location + ". docs/reference/rule-files.md describes it.");
        }
    }
}
