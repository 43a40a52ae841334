package io.rollcall.zookeeper;

import io.rollcall.Rollcall;
import io.rollcall.model.ServiceInstance;
import io.rollcall.testing.process.ChildProcess;
import java.time.Duration;

/** A separate process that registers and discovers one instance of "orders". It depends on no other test class. */
final class RegisteringProcess {
    private RegisteringProcess() {}

    /** Runs until the process is killed. The only argument is the registry URL. */
    public static void main(String[] arguments) {
        try (Rollcall rollcall = Rollcall.connect(arguments[0])) {
            rollcall.register(
                    ServiceInstance.named("orders").host("127.0.0.1").port(8080).build());
            rollcall.service("orders").awaitInstances(1, Duration.ofMinutes(1));
            System.out.println(ChildProcess.READY);
            Thread.currentThread().join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
