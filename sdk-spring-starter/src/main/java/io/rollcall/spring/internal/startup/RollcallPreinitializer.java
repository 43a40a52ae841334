package io.rollcall.spring.internal.startup;

import io.rollcall.Rollcall;
import org.springframework.boot.autoconfigure.preinitialize.BackgroundPreinitializer;

/**
 * Loads the SDK and HTTP client classes on Spring Boot's background initialization thread. Class loading accounts for
 * most of the time that Rollcall adds to startup. The temporary Rollcall instance sends no requests.
 */
final class RollcallPreinitializer implements BackgroundPreinitializer {

    @Override
    public void preinitialize() {
        Rollcall.connect("http://localhost").close();
    }
}
