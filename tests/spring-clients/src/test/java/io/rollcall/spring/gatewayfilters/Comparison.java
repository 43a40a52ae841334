package io.rollcall.spring.gatewayfilters;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.spring.gatewayfilters.Difference.Rule;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Sends one kind of request over one route of both gateways, in each situation, and checks each {@link Rule}. */
final class Comparison {
    private final String route;
    private final RequestKind kind;
    private final Map<Situation, List<Visit>> springVisits = new EnumMap<>(Situation.class);
    private final List<Difference> differences = new ArrayList<>();

    Comparison(String route, RequestKind kind) {
        this.route = route;
        this.kind = kind;
    }

    List<Difference> findDifferences(Gateway spring, Gateway rollcall) throws Exception {
        for (Situation situation : Situation.values()) {
            if (situation.appliesTo(route) && (situation != Situation.FIRST_HANGS || kind == RequestKind.JSON_PUT)) {
                springVisits.put(situation, spring.visit(route, kind, situation));
            }
        }
        if (kind == RequestKind.JSON_PUT) {
            assertThat(healthyVisit().status())
                    .as("%s must work with Spring's balancer", route)
                    .isNotIn(404, 500);
        }
        for (Situation situation : springVisits.keySet()) {
            List<Visit> visits = rollcall.visit(route, kind, situation);
            if (!situation.isHealthy()) {
                visits.forEach(visit -> checkAfterFailure(situation, visit));
            } else if (!visits.equals(springVisits.get(situation))) {
                report(situation, Rule.SAME_IF_HEALTHY, springVisits.get(situation) + " became " + visits);
            }
        }
        return differences;
    }

    private void checkAfterFailure(Situation situation, Visit visit) {
        List<Message> requests = allSpringVisits()
                .map(Visit::forwardedRequests)
                .flatMap(List::stream)
                .toList();
        for (Message request : visit.forwardedRequests()) {
            if (!requests.contains(request)) {
                report(situation, Rule.INTACT_REQUEST, request.describeDifference(requests));
            }
        }
        List<Message> responses = allSpringVisits().map(Visit::response).toList();
        if (!responses.contains(visit.response())) {
            report(situation, Rule.INTACT_RESPONSE, visit.response().describeDifference(responses));
        }
        if (visit.isSuccess()) {
            return;
        }
        if (springVisits.get(situation).stream().allMatch(Visit::isSuccess)) {
            report(
                    situation,
                    Rule.NO_LOSS,
                    springVisits.get(situation).get(0).response() + " became " + visit.response());
        } else if (kind == RequestKind.GET
                && situation.needsOneRetry()
                && healthyVisit().isSuccess()) {
            report(situation, Rule.RETRIED, "status " + visit.status());
        }
    }

    private Visit healthyVisit() {
        return springVisits.get(Situation.HEALTHY).get(0);
    }

    private Stream<Visit> allSpringVisits() {
        return springVisits.values().stream().flatMap(List::stream);
    }

    private void report(Situation situation, Rule rule, String details) {
        differences.add(new Difference(route, kind, situation, rule, details));
    }
}
