package io.rollcall.benchmarks.measure;

import io.rollcall.DiscoveredService;
import io.rollcall.Rollcall;
import io.rollcall.benchmarks.measure.Consumption.Owner;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * The caller of {@link EurekaDeltas}, which watches one service and makes no calls. When its standard input is closed,
 * it measures for a minute. It then prints the milliseconds of CPU time and the allocated megabytes.
 */
final class WatchingCaller {
    private static final Duration LOOKUP_TIMEOUT = Duration.ofMinutes(2);
    private static final Duration MAX_LIST_AGE = Duration.ofSeconds(15);

    private WatchingCaller() {}

    /** Takes the registry's port and the name of the service. */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        try (Rollcall rollcall = Rollcall.connect("eureka://127.0.0.1:" + arguments[0])) {
            DiscoveredService service = rollcall.service(arguments[1]);
            service.awaitInstances(1, LOOKUP_TIMEOUT);
            System.in.readAllBytes();

            Consumption start = Consumption.snapshot();
            TimeUnit.MINUTES.sleep(1);
            Consumption consumption = Consumption.snapshot().since(start);
            Duration age = service.snapshot().age();
            if (age.compareTo(MAX_LIST_AGE) > 0) {
                throw new IllegalStateException("The caller has stopped polling. The age of its list is " + age);
            }
            System.out.println(consumption.nanos(Owner.CALLER) / 1e6);
            System.out.println(consumption.bytes(Owner.CALLER) / 1e6);
        }
    }
}
