package io.rollcall;

import io.rollcall.model.ServiceInstance;
import io.rollcall.registration.Registration;
import io.rollcall.testing.process.ChildProcess;
import io.rollcall.time.TimeSource;
import java.io.PrintStream;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * A main class for {@link ChildProcess} that registers many instances and counts its threads. The arguments are the
 * registry URL and the number of instances. Prints {@code threads …} for the threads that an empty JVM does not have.
 * Then closes Rollcall and prints {@code closed …} with the duration in milliseconds and the registration states.
 */
final class ManyInstancesMain {
    private static final Duration REGISTRATION_TIMEOUT = Duration.ofMinutes(2);

    private ManyInstancesMain() {}

    /** Registers the instances, prints the results and exits. */
    public static void main(String[] args) {
        PrintStream out = System.out;
        TimeSource time = TimeSource.system();
        Set<Thread> initialThreads = Set.copyOf(Thread.getAllStackTraces().keySet());
        Rollcall rollcall =
                Rollcall.builder().registry(args[0]).host("127.0.0.1").build();
        List<Registration> registrations = IntStream.rangeClosed(1, Integer.parseInt(args[1]))
                .mapToObj(port -> rollcall.register(
                        ServiceInstance.named("service-" + port % 20).port(port).build()))
                .toList();
        registrations.forEach(registration -> registration.awaitUp(REGISTRATION_TIMEOUT));
        out.println("threads " + newThreadNames(initialThreads));
        long startNanos = time.nanoTime();
        rollcall.close();
        long millis = TimeUnit.NANOSECONDS.toMillis(time.nanoTime() - startNanos);
        out.println("closed " + millis + " "
                + registrations.stream().collect(Collectors.groupingBy(Registration::state, Collectors.counting())));
    }

    private static List<String> newThreadNames(Set<Thread> initialThreads) {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> !initialThreads.contains(thread))
                .map(Thread::getName)
                .sorted()
                .toList();
    }
}
