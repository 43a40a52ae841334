package io.rollcall.registry.security;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Redacts recently sent secrets from strings, including the URL-encoded and JSON-escaped forms of the secrets. If a
 * string was cut off with an ellipsis in the middle of a secret, the partial secret is also redacted. This class is
 * thread-safe.
 */
final class SecretRedactor {
    private static final String ELLIPSIS = "…";
    /**
     * The minimum and maximum length of a partial secret that is redacted. Error messages from the registry are
     * truncated after 300 characters, so a partial secret cannot be longer.
     */
    private static final int MIN_PREFIX_LENGTH = 4;

    private static final int MAX_PREFIX_LENGTH = 300;

    private static final int MAX_SECRETS = 8;

    /** The encoded forms of each secret, with the least recently sent secret first. */
    @GuardedBy("this")
    private final Map<String, Set<String>> forms = new LinkedHashMap<>(MAX_SECRETS, 1, true);

    synchronized void add(String secret) {
        if (!secret.isEmpty() && forms.get(secret) == null) {
            String urlForm = URLEncoder.encode(secret, StandardCharsets.UTF_8);
            String jsonForm = secret.replaceAll("[\"\\\\]", "\\\\$0");
            forms.put(secret, Set.copyOf(List.of(secret, jsonForm, urlForm, urlForm.replace("+", "%20"))));
            if (forms.size() > MAX_SECRETS) {
                forms.remove(forms.keySet().iterator().next());
            }
        }
    }

    synchronized String redact(String text) {
        String result = text;
        for (Set<String> secretForms : forms.values()) {
            for (String form : secretForms) {
                result = redactPrefixes(result.replace(form, ELLIPSIS), form);
            }
        }
        return result;
    }

    private static String redactPrefixes(String text, String form) {
        String result = text;
        for (int length = Math.min(form.length() - 1, MAX_PREFIX_LENGTH);
                length >= MIN_PREFIX_LENGTH && result.contains(ELLIPSIS);
                length--) {
            result = result.replace(form.substring(0, length) + ELLIPSIS, ELLIPSIS);
        }
        return result;
    }
}
