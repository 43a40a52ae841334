package com.example.orders;

import io.rollcall.Rollcall;
import io.rollcall.model.ServiceInstance;
import io.rollcall.registration.Registration;
import io.rollcall.spring.RegistrationListener;
import java.time.Instant;
import java.util.concurrent.ExecutionException;
import org.springframework.context.annotation.Profile;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;

/** Registers a second name, and needs Spring's scheduler for each request. */
@Profile("reminders")
@EnableScheduling
@RestController
class ReminderController implements RegistrationListener {
    private final Rollcall rollcall;
    private final TaskScheduler scheduler;

    ReminderController(Rollcall rollcall, TaskScheduler scheduler) {
        this.rollcall = rollcall;
        this.scheduler = scheduler;
    }

    @Override
    public void afterStart(Registration registration) {
        ServiceInstance instance = registration.instance();
        rollcall.register(ServiceInstance.named("reminders")
                .host(instance.host())
                .port(instance.port())
                .build());
    }

    @PostMapping("/reminders")
    void remind() throws InterruptedException, ExecutionException {
        scheduler.schedule(() -> {}, Instant.now()).get();
    }
}
