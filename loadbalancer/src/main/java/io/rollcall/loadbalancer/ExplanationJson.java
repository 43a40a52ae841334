package io.rollcall.loadbalancer;

import io.rollcall.loadbalancer.Explanation.CandidateStats;
import io.rollcall.loadbalancer.Explanation.Exclusion;
import io.rollcall.loadbalancer.Explanation.Stage;
import io.rollcall.model.ServiceInstance;
import java.util.Collection;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Formats an explanation as JSON (RFC 8259). The structure is simple enough to need no JSON library. */
final class ExplanationJson {
    private static final Pattern CONTROL_CHARACTER = Pattern.compile("[\\x00-\\x1f]");

    private ExplanationJson() {}

    static String of(Explanation explanation) {
        return "{" + field("service", explanation.service())
                + ",\"revision\":" + explanation.revision() + ","
                + field("source", explanation.source())
                + ",\"ageMillis\":" + explanation.age().toMillis()
                + ",\"instances\":" + explanation.instances()
                + ",\"retained\":" + formatIds(explanation.unconfirmed().retained())
                + ",\"suspects\":" + formatIds(explanation.unconfirmed().suspects())
                + ",\"dropped\":" + formatIds(explanation.unconfirmed().dropped())
                + ",\"stages\":" + array(explanation.stages(), ExplanationJson::formatStage) + ","
                + field("strategy", explanation.strategy())
                + ",\"candidates\":" + array(explanation.candidates(), ExplanationJson::formatCandidate)
                + ",\"choice\":" + formatChoice(explanation.choice()) + "}";
    }

    private static String formatIds(Set<String> ids) {
        return array(new TreeSet<>(ids), ExplanationJson::string);
    }

    private static String formatStage(Stage stage) {
        return "{" + field("name", stage.name())
                + ",\"instancesIn\":" + stage.instancesIn()
                + ",\"instancesOut\":" + stage.instancesOut()
                + ",\"exclusions\":" + array(stage.exclusions(), ExplanationJson::formatExclusion) + "}";
    }

    private static String formatExclusion(Exclusion exclusion) {
        return "{" + field("instance", exclusion.instance()) + "," + field("reason", exclusion.reason()) + "}";
    }

    private static String formatCandidate(CandidateStats candidate) {
        return "{" + field("instance", candidate.instance())
                + ",\"weight\":" + candidate.weight() + ","
                + field("stats", candidate.stats()) + "}";
    }

    private static String formatChoice(@Nullable ServiceInstance choice) {
        return choice == null
                ? "null"
                : "{" + field("instance", choice.id()) + "," + field("address", choice.authority()) + "}";
    }

    private static <T> String array(Collection<T> items, Function<T, String> formatter) {
        return items.stream().map(formatter).collect(Collectors.joining(",", "[", "]"));
    }

    private static String field(String name, String value) {
        return string(name) + ":" + string(value);
    }

    private static String string(String text) {
        String escapedText = text.replace("\\", "\\\\").replace("\"", "\\\"");
        return '"'
                + CONTROL_CHARACTER
                        .matcher(escapedText)
                        .replaceAll(c -> String.format("\\\\u%04x", c.group().codePointAt(0)))
                + '"';
    }
}
