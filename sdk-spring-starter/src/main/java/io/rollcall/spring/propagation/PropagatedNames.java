package io.rollcall.spring.propagation;

import io.rollcall.spring.InvalidSettingException;
import io.rollcall.spring.internal.propagation.PropagatedHeaders;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The header names from {@code rollcall.propagation.headers}. This record is immutable.
 *
 * <p>Header values are validated, because they come from clients and reach every downstream service. A value that is
 * too long or contains illegal characters is dropped. Values are not truncated, because truncation could change their
 * meaning.
 */
record PropagatedNames(List<String> names) implements PropagatedHeaders.Names {
    static final String PROPERTY = "rollcall.propagation.headers";

    private static final Logger LOG = LoggerFactory.getLogger(PropagatedNames.class);
    private static final int MAX_NAMES = 32;
    private static final int MAX_VALUE_LENGTH = 1_024;
    /** Matches a token as defined in RFC 9110, section 5.6.2. */
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9!#$%&'*+.^_`|~-]{1,128}");
    /** Matches the printable ASCII characters that RFC 9110, section 5.5, allows in a header value. */
    private static final Pattern VALUE = Pattern.compile("[\\x20-\\x7e\\t]*");
    /** Headers that must not be propagated, because they describe a single message or connection. */
    private static final Set<String> FORBIDDEN_NAMES = Set.of(
            "connection",
            "content-encoding",
            "content-length",
            "content-range",
            "content-type",
            "expect",
            "host",
            "keep-alive",
            "proxy-authorization",
            "proxy-connection",
            "te",
            "trailer",
            "transfer-encoding",
            "upgrade");

    /**
     * Validates the header names and converts them to lowercase.
     *
     * @throws InvalidSettingException if a name is invalid or the header must not be propagated
     */
    PropagatedNames {
        names = names.stream().map(PropagatedNames::requireValidName).distinct().toList();
        if (names.size() > MAX_NAMES) {
            throw invalidSetting(names.size() + " names", "at most " + MAX_NAMES);
        }
    }

    private static String requireValidName(String name) {
        String lowerCaseName = name.toLowerCase(Locale.ROOT);
        if (!NAME.matcher(name).matches()) {
            throw invalidSetting("\"" + name + "\"", "the name of a header, such as x-canary");
        }
        if (FORBIDDEN_NAMES.contains(lowerCaseName)) {
            throw invalidSetting("\"" + name + "\"", "no header that describes one message or connection");
        }
        return lowerCaseName;
    }

    private static InvalidSettingException invalidSetting(String value, String rule) {
        return new InvalidSettingException(PROPERTY, value + " (expected: " + rule + ")", "Correct " + PROPERTY + ".");
    }

    @Override
    public PropagatedHeaders of(Function<String, @Nullable List<String>> headerGetter) {
        Map<String, String> headers = new LinkedHashMap<>();
        for (String name : names) {
            String value = joinValues(headerGetter.apply(name));
            if (value == null) {
                value = Baggage.entry(joinValues(headerGetter.apply(Baggage.HEADER)), name);
            }
            if (value != null) {
                putIfValid(name, value, headers);
            }
        }
        return headers.isEmpty() ? PropagatedHeaders.NONE : new PropagatedHeaders(headers);
    }

    private static @Nullable String joinValues(@Nullable List<String> values) {
        return values == null || values.isEmpty() ? null : String.join(",", values);
    }

    private static void putIfValid(String name, String value, Map<String, String> headers) {
        if (value.length() <= MAX_VALUE_LENGTH && VALUE.matcher(value).matches()) {
            headers.put(name, value);
        } else {
            LOG.debug(
                    "{}: a value of {} characters is not propagated (expected: up to {}, all printable ASCII).",
                    name,
                    value.length(),
                    MAX_VALUE_LENGTH);
        }
    }
}
