package io.rollcall.health;

import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;

/**
 * A check that reports whether this process, or one of its registrations, can handle requests. Add a check with
 * {@link io.rollcall.RollcallBuilder#healthCheck} or
 * {@link io.rollcall.registration.RegistrationOptions.Builder#healthCheck}. A check can take any of these forms:
 *
 * <pre>{@code
 * .healthCheck("db", HealthCheck.doesNotThrow(dataSource::getConnection))
 * .healthCheck("pool", HealthCheck.isTrue(() -> connection.isValid(1)))
 * .healthCheck("lag", () -> lag() < 30 ? Result.up() : Result.down("lag " + lag() + " s"))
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
     * Runs the check.
     *
     * @throws Exception if the check fails. The type and message of the exception become the failure reason.
     */
    Result check() throws Exception;

    /**
     * Returns a check that is up if {@code condition} returns true. The check is down after false, null or an
     * exception.
     */
    static HealthCheck isTrue(Callable<Boolean> condition) {
        Objects.requireNonNull(condition, "condition");
        return () -> {
            Boolean value = condition.call();
            return Boolean.TRUE.equals(value) ? Result.up() : Result.down("returned " + value);
        };
    }

    /**
     * Returns a check that is up unless {@code action} throws an exception. <strong>The returned value does not
     * matter</strong>, so a 503 response or {@code false} counts as up.
     *
     * <p>If the value is a {@link Future} or a {@link CompletionStage}, the check waits for it, and is down if it
     * fails. If the value or the future's value is {@link AutoCloseable}, the check closes it. The check does not
     * subscribe to reactive types, so a reactive action must block.
     */
    static HealthCheck doesNotThrow(Callable<?> action) {
        Objects.requireNonNull(action, "action");
        return () -> {
            Object value = action.call();
            if (value instanceof CompletionStage<?> stage) {
                value = stage.toCompletableFuture().get(); // Some stages throw an exception from their own get().
            } else if (value instanceof Future<?> future) {
                value = future.get();
            }
            if (value instanceof AutoCloseable resource) {
                resource.close();
            }
            return Result.up();
        };
    }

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
            String sanitizedReason = reason.replaceAll("\\p{Cntrl}", " ");
            reason = sanitizedReason.length() > MAX_REASON
                    ? sanitizedReason.substring(0, MAX_REASON - 1) + "…"
                    : sanitizedReason;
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
