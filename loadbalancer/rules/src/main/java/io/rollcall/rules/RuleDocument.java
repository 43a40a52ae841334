package io.rollcall.rules;

import io.rollcall.loadbalancer.policy.ServicePolicy;
import io.rollcall.loadbalancer.route.Route;
import io.rollcall.rules.Tree.Place;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Policies of services as a document: Rollcall's own format or Istio's {@code VirtualService} and
 * {@code DestinationRule}, in YAML or JSON, one or several documents to a file. Use it if policies change without a new
 * build, or are shared by services.
 *
 * <pre>{@code
 * RuleDocument rules = RuleDocument.load(Path.of("rules.yaml"), CallerIdentity.in("eu-1a").named(instanceId));
 * Map<String, ServicePolicy> policies = rules.policies();
 * }</pre>
 *
 * <p>A document is accepted as a whole or refused as a whole, with all of its problems. It may come from an untrusted
 * source: size (1 MiB), depth and number of values are limited, and tags never create objects. Immutable and
 * threadsafe.
 *
 * @since 0.1
 */
public final class RuleDocument {
    private static final Logger LOG = System.getLogger(RuleDocument.class.getName());

    static final int MAX_BYTES = 1 << 20;
    static final Function<String, ServicePolicy> DEFAULTS = service -> ServicePolicy.defaults();

    private final String source;
    private final Map<String, ServicePolicy> policies;
    private final List<RuleProblem> warnings;

    private RuleDocument(String source, Map<String, ServicePolicy> policies, List<RuleProblem> warnings) {
        this.warnings = warnings;
        this.source = source;
        this.policies = Collections.unmodifiableMap(new TreeMap<>(policies));
    }

    /**
     * Reads {@code file}, for a caller whose zone and id are not known.
     *
     * @throws RuleException if it cannot be read, or has anything that is wrong or not supported
     */
    public static RuleDocument load(Path file) {
        return load(file, CallerIdentity.unknown());
    }

    /**
     * Reads {@code file} for {@code caller}.
     *
     * @throws RuleException if it cannot be read, or has anything that is wrong or not supported
     */
    public static RuleDocument load(Path file, CallerIdentity caller) {
        return load(file, caller, DEFAULTS);
    }

    /**
     * Reads {@code file} for {@code caller}, as changes of the policies that services have without it. {@code retry}
     * and {@code outlierDetection} are changed key by key; all other keys replace the previous value. Istio's documents
     * always replace the whole policy.
     *
     * @param base the policy of a service without the document
     * @throws RuleException if it cannot be read, or has anything that is wrong or not supported
     */
    public static RuleDocument load(Path file, CallerIdentity caller, Function<String, ServicePolicy> base) {
        return parse(bytes(file), file.toString(), caller, base);
    }

    /**
     * Reads {@code text}, for a caller whose zone and id are not known.
     *
     * @param sourceName the name of the document in problems
     * @throws RuleException if it has anything that is wrong or not supported
     */
    public static RuleDocument parse(String text, String sourceName) {
        return parse(text, sourceName, CallerIdentity.unknown());
    }

    /**
     * Reads {@code text} for {@code caller}.
     *
     * @param sourceName the name of the document in problems
     * @throws RuleException if it has anything that is wrong or not supported
     */
    public static RuleDocument parse(String text, String sourceName, CallerIdentity caller) {
        return parse(text, sourceName, caller, DEFAULTS);
    }

    /**
     * Reads {@code text} as changes of policies, as {@link #load(Path, CallerIdentity, Function)} does.
     *
     * @param sourceName the name of the document in problems
     * @param base the policy of a service without the document
     * @throws RuleException if it has anything that is wrong or not supported
     */
    public static RuleDocument parse(
            String text, String sourceName, CallerIdentity caller, Function<String, ServicePolicy> base) {
        Problems problems = new Problems(sourceName);
        if (text.length() > MAX_BYTES) {
            problems.add(Place.NONE, "", "more than 1 MiB (expected: at most 1 MiB; split the document)");
            problems.refuseAny();
        }
        Map<String, ServicePolicy> policies = Documents.read(TreeReader.read(text, problems), caller, base, problems);
        problems.refuseAny();
        return new RuleDocument(sourceName, policies, problems.warnings());
    }

    /**
     * Reads the policy of one service that was parsed elsewhere, such as in a framework's configuration: maps with text
     * keys, lists, texts, numbers and booleans. Problems have no line numbers.
     *
     * @param keys those of a service in a text
     * @param sourceName their name in problems
     * @param base the policy that the keys change
     * @throws RuleException if it has anything that is wrong or not supported
     */
    public static ServicePolicy policy(
            Map<String, ?> keys, String sourceName, CallerIdentity caller, ServicePolicy base) {
        Problems problems = new Problems(sourceName);
        ServicePolicy policy = new ServiceReader(caller).read(new Value(Tree.of(keys), "", problems), base);
        problems.refuseAny();
        return policy;
    }

    /** The JSON Schema (draft 2020-12) of Rollcall's own format, for editors and other tools. */
    public static String schema() {
        try (InputStream in = RuleDocument.class.getResourceAsStream("rules.schema.json")) {
            if (in == null) {
                throw new IllegalStateException("rules.schema.json: missing (expected: next to RuleDocument.class)");
            }
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException("rules.schema.json: cannot be read", e);
        }
    }

    /** The name of the document in problems. */
    public String source() {
        return source;
    }

    /** The policy of each service in the document, by the service's name. Unmodifiable. */
    public Map<String, ServicePolicy> policies() {
        return policies;
    }

    /** Returns the values that have no effect, at most 100. They are also logged when a file is read. */
    public List<RuleProblem> warnings() {
        return warnings;
    }

    /** The policies as text for people: each service with its strategy and its routes, in lines. */
    public String describe() {
        StringBuilder text = new StringBuilder();
        policies.forEach((service, policy) -> append(text, service, policy));
        return text.toString();
    }

    /** In the terms of {@code explain}. */
    private static void append(StringBuilder text, String service, ServicePolicy policy) {
        text.append(service).append(": ").append(policy.strategy().name());
        if (policy.hashKey() != null) {
            text.append(" by ").append(policy.hashKey());
        }
        if (policy.laneHeader() != null) {
            text.append(", lanes by ").append(policy.laneHeader());
        }
        policy.required().forEach(subset -> text.append(", only ").append(subset));
        policy.preferred().forEach(subset -> text.append(", rather ").append(subset));
        text.append('\n');
        int number = 1;
        for (Route route : policy.routes()) {
            text.append("  route " + number++ + " " + route + "\n");
        }
    }

    @Override
    public String toString() {
        return source + " " + policies.keySet();
    }

    static RuleDocument parse(
            byte[] bytes, String sourceName, CallerIdentity caller, Function<String, ServicePolicy> base) {
        if (bytes.length > MAX_BYTES) {
            throw refusal(sourceName, "more than 1 MiB (expected: at most 1 MiB; split the file)", null);
        }
        try {
            String text = StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(bytes))
                    .toString();
            RuleDocument document = parse(text, sourceName, caller, base);
            document.warnings.forEach(warning -> LOG.log(Level.WARNING, warning.toString()));
            return document;
        } catch (CharacterCodingException e) {
            throw refusal(sourceName, "not UTF-8 (expected: YAML or JSON in UTF-8)", e);
        }
    }

    /** The content, up to one byte more than the limit. */
    static byte[] bytes(Path file) {
        try (InputStream in = Files.newInputStream(file)) {
            return in.readNBytes(MAX_BYTES + 1);
        } catch (IOException e) {
            throw refusal(file.toString(), "cannot be read: " + e + " (expected: a file that can be read)", e);
        }
    }

    /** The same for a regular file; a pipe could block the reader for ever. */
    static byte[] regularFile(Path file) {
        if (Files.exists(file) && !Files.isRegularFile(file)) {
            throw refusal(file.toString(), "is not a regular file (expected: a file that can be read again)", null);
        }
        return bytes(file);
    }

    private static RuleException refusal(String source, String message, @Nullable Throwable cause) {
        return new RuleException(new RuleProblem(source, 0, 0, "", message), cause);
    }
}
