package io.rollcall.internal.lease;

import io.rollcall.loadbalancer.internal.text.DurationFormat;
import io.rollcall.loadbalancer.internal.text.QuotedMessage;
import io.rollcall.registration.Registration;
import io.rollcall.registry.RegistryException;
import io.rollcall.registry.RegistryException.Kind;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** Helper methods that block the calling thread on a registration, with a timeout and support for interrupts. */
final class RegistrationWaits {
    private RegistrationWaits() {}

    static void awaitUp(CompletableFuture<Void> upFuture, Duration timeout, Registration registration) {
        try {
            upFuture.get(TimeUnit.NANOSECONDS.convert(timeout), TimeUnit.NANOSECONDS);
        } catch (TimeoutException e) {
            throw notUpException(registration, "not UP after " + DurationFormat.of(timeout));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw notUpException(registration, "not UP when the thread was interrupted");
        } catch (ExecutionException e) {
            if (registration.state() == Registration.State.SUPERSEDED) {
                throw failure(
                        Kind.CONFLICT,
                        registration,
                        "ended because a newer process took over its id",
                        "stop this process");
            }
            Throwable cause = e.getCause() == null ? e : e.getCause();
            throw new IllegalStateException(cause.getMessage(), cause);
        }
    }

    private static RegistryException notUpException(Registration registration, String problem) {
        String healthProblem = registration.lastError() == null ? registration.problem() : null;
        return healthProblem == null
                ? failure(
                        Kind.TIMEOUT,
                        registration,
                        problem,
                        "check that the registry is running, or wait longer if it is slow. Rollcall keeps retrying")
                : new RegistryException(Kind.TIMEOUT, registration + ": " + problem + "; " + healthProblem);
    }

    private static RegistryException failure(Kind kind, Registration registration, String problem, String advice) {
        @Nullable RegistryException lastError = registration.lastError();
        String prefix = registration + ": " + problem;
        if (lastError == null) {
            return new RegistryException(kind, prefix + "; no attempt has failed. Next: " + advice + ".");
        }
        // The advice of the last error is more specific, for example if the registry rejects the credentials.
        String error = String.valueOf(lastError.getMessage());
        String details = error.contains(" Next: ") ? error : QuotedMessage.of(error) + ". Next: " + advice + ".";
        return new RegistryException(kind, prefix + "; the last attempt failed: " + details, lastError);
    }
}
