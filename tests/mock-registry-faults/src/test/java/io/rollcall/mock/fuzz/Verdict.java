package io.rollcall.mock.fuzz;

import io.rollcall.mock.fuzz.ResponseReader.Response;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Decides which responses are acceptable. Even a malicious request must either succeed or get a 4xx status.
 *
 * <p>A valid request that reaches a limit may get 503 (event streams), 507 (instances) or 429 (temporary lack of
 * memory), if the response names the limit. Status 501 marks an unsupported part of another registry's protocol. Any
 * other 5xx status means that the registry failed.
 */
final class Verdict {
    private static final Set<Integer> ALLOWED_STATUSES =
            Set.of(100, 200, 201, 204, 304, 400, 404, 405, 408, 409, 413, 415, 417, 421, 429, 501, 503, 507);
    private static final Set<String> LIMIT_PROBLEMS = Set.of(
            "urn:rollcall:problem:too-many-subscribers",
            "urn:rollcall:problem:registry-full",
            "urn:rollcall:problem:too-many-subscriptions",
            "urn:rollcall:problem:too-much-unsent");
    private static final Pattern INTERNALS = Pattern.compile("\\tat |Exception|java\\.|undertow");
    private static final int MAX_PROBLEM_LENGTH = 4_000;
    private static final int MAX_DISPLAY_LENGTH = 300;

    private Verdict() {}

    /**
     * Returns what is wrong with a response, or null if the response is acceptable.
     *
     * @param mayBeHead whether a request may be a HEAD request, whose response has no body
     */
    static @Nullable String findFault(Response response, boolean mayBeHead) {
        String summary = response.status() + " "
                + response.body()
                        .substring(
                                0, Math.min(MAX_DISPLAY_LENGTH, response.body().length()));
        if (!ALLOWED_STATUSES.contains(response.status())) {
            return "status that is not documented: " + summary;
        }
        boolean isEmptyHeadResponse = mayBeHead && response.body().isEmpty();
        if (isLimitStatus(response.status())
                && !isEmptyHeadResponse
                && LIMIT_PROBLEMS.stream().noneMatch(response.body()::contains)) {
            return "refused without the bound that is reached: " + summary;
        }
        if (response.status() >= 400 && response.body().length() > MAX_PROBLEM_LENGTH) {
            return "problem that is too long: " + summary;
        }
        if (response.status() >= 400 && INTERNALS.matcher(response.body()).find()) {
            return "problem that shows internals: " + summary;
        }
        return null;
    }

    private static boolean isLimitStatus(int status) {
        return status == 429 || status == 503 || status == 507;
    }
}
