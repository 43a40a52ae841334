package io.rollcall.concurrency;

import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import kotlin.Unit;
import org.pastalab.fray.core.TestRunner;
import org.pastalab.fray.core.command.Configuration;
import org.pastalab.fray.core.command.ExecutionInfo;
import org.pastalab.fray.core.command.LambdaExecutor;
import org.pastalab.fray.core.command.NetworkDelegateType;
import org.pastalab.fray.core.command.SystemTimeDelegateType;
import org.pastalab.fray.core.randomness.ControlledRandom;
import org.pastalab.fray.core.randomness.RandomnessProvider;
import org.pastalab.fray.core.scheduler.POSScheduler;

/**
 * Runs each scenario until a schedule violates an invariant, throws or deadlocks. The script "run" passes the
 * arguments.
 */
public final class Explorer {
    private static final PrintStream OUT = System.out;
    private static final int MAX_STEPS_PER_SCHEDULE = 200_000;

    private final Scenario scenario;
    private final long seed;
    private int schedule;
    private int completedSchedules;

    private Explorer(Scenario scenario, long seed) {
        this.scenario = scenario;
        this.seed = seed;
    }

    public static void main(String[] args) throws ClassNotFoundException {
        List<Scenario> scenarios = Stream.of(
                        BalancerScenarios.ALL,
                        CallScenarios.ALL,
                        WebClientScenarios.ALL,
                        HedgingScenarios.ALL,
                        LeaseScenarios.ALL,
                        DiscoveryScenarios.ALL,
                        EvictionScenarios.ALL,
                        RollcallScenarios.ALL,
                        StoreScenarios.ALL)
                .flatMap(List::stream)
                .filter(scenario -> scenario.name().contains(args[2]))
                .toList();
        if (scenarios.isEmpty()) {
            throw new IllegalArgumentException("scenario: " + args[2] + " (expected: a part of a scenario's name)");
        }
        // Fray can switch threads inside this class's initializer, and then waits forever for its next user.
        Class.forName("java.math.BigDecimal");
        System.setOut(new PrintStream(OutputStream.nullOutputStream())); // Fray prints its progress for each schedule.
        boolean passed = true;
        for (String seed : args[0].split(",")) {
            for (Scenario scenario : scenarios) {
                passed &= new Explorer(scenario, Long.parseLong(seed)).explore(Integer.parseInt(args[1]));
            }
        }
        Runtime.getRuntime().halt(passed ? 0 : 1); // A failed schedule can leave threads behind.
    }

    private boolean explore(int schedules) {
        OUT.printf("%s, seed %d: ", scenario.name(), seed);
        Throwable failure = new TestRunner(configure(schedules)).run();
        if (failure == null && completedSchedules < schedule) { // Fray abandons such a schedule without a failure.
            failure = new AssertionError("This or an earlier schedule exceeded " + MAX_STEPS_PER_SCHEDULE + " steps.");
        }
        if (failure == null) {
            OUT.printf("%d schedules passed%n", schedule);
            return true;
        }
        OUT.printf("FAILED in schedule %d%n", schedule);
        failure.printStackTrace(OUT);
        OUT.printf(
                "Repeat with: JAVA_HOME=%s tests/concurrency/run %d %d %s%n",
                System.getenv("JAVA_HOME"), seed, schedule, scenario.name());
        return false;
    }

    private Unit runSchedule() {
        schedule++;
        World world = new World(schedule);
        scenario.body().accept(world);
        world.requireNoViolations();
        completedSchedules++;
        return Unit.INSTANCE;
    }

    /** Unlike Fray's launcher, mocks the system clock, and limits the steps of a schedule. */
    private Configuration configure(int schedules) {
        Random seeds = new Random(seed);
        RandomnessProvider random =
                () -> new ControlledRandom(new ArrayList<>(), new ArrayList<>(), new Random(seeds.nextLong()));
        return new Configuration(
                new ExecutionInfo(new LambdaExecutor(this::runSchedule), false, false, MAX_STEPS_PER_SCHEDULE),
                Path.of("fray", scenario.name() + "-" + seed),
                schedules,
                /* timeout= */ Integer.MAX_VALUE,
                new POSScheduler(random.getRandomness()),
                random,
                /* fullSchedule= */ false,
                /* exploreMode= */ false,
                /* noExitWhenBugFound= */ true,
                /* isReplay= */ false,
                /* noFray= */ false,
                /* dummyRun= */ false,
                NetworkDelegateType.PROACTIVE,
                SystemTimeDelegateType.MOCK,
                /* virtualTimeDelta= */ 1,
                /* ignoreTimedBlock= */ true,
                /* sleepAsYield= */ false,
                /* resetClassLoader= */ false,
                /* redirectStdout= */ false,
                /* abortThreadExecutionAfterMainExit= */ false,
                /* resolveRacingOperationStackTraceHash= */ false,
                /* timelineCoverageType= */ null);
    }
}
