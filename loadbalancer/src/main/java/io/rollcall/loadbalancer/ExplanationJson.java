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
    private static final Pattern CONTROL = Pattern.compile("[\\x00-\\x1f]");

    private ExplanationJson() {}

    static String of(Explanation why) {
        return "{" + field("service", why.service())
                + ",\"revision\":" + why.revision() + ","
                + field("source", why.source())
                + ",\"ageMillis\":" + why.age().toMillis()
                + ",\"instances\":" + why.instances()
                + ",\"retained\":" + ids(why.unconfirmed().retained())
                + ",\"suspects\":" + ids(why.unconfirmed().suspects())
                + ",\"dropped\":" + ids(why.unconfirmed().dropped())
                + ",\"stages\":" + array(why.stages(), ExplanationJson::stage) + ","
                + field("strategy", why.strategy())
                + ",\"candidates\":" + array(why.candidates(), ExplanationJson::figure)
                + ",\"choice\":" + choice(why.choice()) + "}";
    }

    private static String ids(Set<String> ids) {
        return array(new TreeSet<>(ids), ExplanationJson::string);
    }

    private static String stage(Stage stage) {
        return "{" + field("name", stage.name())
                + ",\"instancesIn\":" + stage.instancesIn()
                + ",\"instancesOut\":" + stage.instancesOut()
                + ",\"exclusions\":" + array(stage.exclusions(), ExplanationJson::leftOut) + "}";
    }

    private static String leftOut(Exclusion left) {
        return "{" + field("instance", left.instance()) + "," + field("reason", left.reason()) + "}";
    }

    private static String figure(CandidateStats figure) {
        return "{" + field("instance", figure.instance())
                + ",\"weight\":" + figure.weight() + ","
                + field("stats", figure.stats()) + "}";
    }

    private static String choice(@Nullable ServiceInstance choice) {
        return choice == null
                ? "null"
                : "{" + field("instance", choice.id()) + "," + field("address", choice.authority()) + "}";
    }

    private static <T> String array(Collection<T> items, Function<T, String> json) {
        return items.stream().map(json).collect(Collectors.joining(",", "[", "]"));
    }

    private static String field(String name, String value) {
        return string(name) + ":" + string(value);
    }

    private static String string(String text) {
        String escaped = text.replace("\\", "\\\\").replace("\"", "\\\"");
        return '"'
                + CONTROL.matcher(escaped)
                        .replaceAll(c -> String.format("\\\\u%04x", c.group().codePointAt(0)))
                + '"';
    }
}
