package com.example.actuator;

import com.example.actuator.ActuatorApplication.BalancedFeign;
import com.example.actuator.ActuatorApplication.DirectFeign;
import io.micrometer.observation.ObservationRegistry;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryType;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestTemplate;
import org.springframework.web.reactive.function.client.WebClient;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** Makes calls with Spring's clients, and reports what they cost this process. */
@RestController
class CostController {
    private final Map<String, Consumer<URI>> clients;

    record Cost(ThreadUsage callingThreads, ThreadUsage allThreads, long classes) {}

    CostController(
            @LoadBalanced RestTemplate balancedTemplate,
            ObservationRegistry observations,
            @LoadBalanced WebClient.Builder balancedWebClient,
            WebClient.Builder directWebClient,
            BalancedFeign balancedFeign,
            DirectFeign directFeign) {
        this.clients = Map.of(
                "RestTemplate", toClient(balancedTemplate),
                "direct-RestTemplate", toClient(ActuatorApplication.createObservedTemplate(observations)),
                "WebClient", toClient(balancedWebClient.build()),
                "direct-WebClient", toClient(directWebClient.build()),
                "Feign", balancedFeign::get,
                "direct-Feign", directFeign::get,
                "gateway", toClient(new RestTemplate()));
    }

    private static Consumer<URI> toClient(RestTemplate template) {
        return url -> template.getForObject(url, String.class);
    }

    private static Consumer<URI> toClient(WebClient client) {
        return url -> client.get().uri(url).retrieve().bodyToMono(String.class).block();
    }

    /** Calls each URL {@code count} times, and returns the total cost. */
    @GetMapping("/cost/{client}")
    Mono<Cost> cost(@PathVariable String client, @RequestParam List<URI> urls, @RequestParam int count) {
        return Mono.fromCallable(() -> measureCalls(client, urls, count)).subscribeOn(Schedulers.boundedElastic());
    }

    private Cost measureCalls(String client, List<URI> urls, int count) {
        Map<Thread, ThreadUsage> start = ThreadUsage.readAllThreads();
        long initialClasses = ManagementFactory.getClassLoadingMXBean().getTotalLoadedClassCount();
        for (int i = 0; i < count; i++) {
            urls.forEach(clients.get(client));
        }
        long classes = ManagementFactory.getClassLoadingMXBean().getTotalLoadedClassCount() - initialClasses;
        Map<Thread, ThreadUsage> end = ThreadUsage.readAllThreads();
        Predicate<Thread> isCurrent = Thread.currentThread()::equals;
        // A gateway's event loops make the balanced calls. The current thread only acts as the gateway's visitor.
        boolean isGateway = client.equals("gateway");
        Predicate<Thread> isCaller = isGateway ? thread -> thread.getName().startsWith("reactor-http") : isCurrent;
        Predicate<Thread> isCounted = isGateway ? isCurrent.negate() : thread -> true;
        return new Cost(ThreadUsage.between(start, end, isCaller), ThreadUsage.between(start, end, isCounted), classes);
    }

    /** Returns the bytes in use after garbage collection. */
    @GetMapping("/heap")
    long heap() {
        System.gc();
        return ManagementFactory.getMemoryPoolMXBeans().stream()
                .filter(pool -> pool.getType() == MemoryType.HEAP)
                .mapToLong(pool -> pool.getCollectionUsage().getUsed())
                .sum();
    }
}
