package io.rollcall.health;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A check that reports whether this process, or one of its registrations, can handle requests. Add a check with
 * {@link io.rollcall.RollcallBuilder#healthCheck} or
 * {@link io.rollcall.registration.RegistrationOptions.Builder#healthCheck}. A check can take any of these forms:
 *
 * <pre>{@code
 * .healthCheck("db", dataSource::getConnection)       // up unless it throws; Rollcall closes the connection
 * .healthCheck("pool", () -> connection.isValid(1))    // up if true
 * .healthCheck("lag", () -> lag() < 30 ? up() : down("lag " + lag() + " s"))
 * .healthCheck("ldap", () -> {
 *     ldap.bind(); // returns nothing
 *     return true;
 * })
 * }</pre>
 *
 * <p>Checks run on a shared thread pool and may block. A check never runs concurrently with itself. If a check exceeds
 * the timeout, Rollcall interrupts it and counts it as failed for as long as it hangs. Other checks continue to run on
 * other threads.
 *
 * @since 0.1
 */
@FunctionalInterface
public interface HealthCheck {

    /**
     * Runs the check. Rollcall interprets the return value as follows:
     *
     * <ul>
     *   <li>A {@link Result} is used as is.
     *   <li>False or null means that the check failed.
     *   <li>If the value is a future or a {@link java.util.concurrent.CompletionStage}, Rollcall waits for its result.
     *       A future that completes with null counts as a success.
     *   <li>Any other value means that the check succeeded. If the value is {@link AutoCloseable}, Rollcall closes it.
     * </ul>
     *
     * <p>Rollcall does not subscribe to reactive types, so a reactive check must block until it has a result.
     *
     * @return the result of the check
     * @throws Exception if the check fails. The type and message of the exception become the failure reason.
     */
    @Nullable
    Object check() throws Exception;

    /**
     * The result of a health check.
     *
     * @param isUp whether the check succeeded
     * @param reason a human-readable reason for the failure, truncated to {@value #MAX_REASON} characters. The reason
     *     appears in logs and probe responses, so it must not contain secrets.
     */
    record Result(boolean isUp, String reason) {
        /** The maximum length of a reason, in characters. */
        public static final int MAX_REASON = 200;

        private static final Result UP = new Result(true, "");

        /** Creates a result, truncating the reason and replacing its control characters with spaces. */
        public Result {
            String plain = reason.replaceAll("\\p{Cntrl}", " ");
            reason = plain.length() > MAX_REASON ? plain.substring(0, MAX_REASON - 1) + "…" : plain;
        }

        /** Returns a successful result. */
        public static Result up() {
            return UP;
        }

        /** Returns a failed result with the given reason. */
        public static Result down(String reason) {
            return new Result(false, Objects.requireNonNull(reason, "reason"));
        }
    }
}
