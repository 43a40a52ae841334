package io.rollcall.rules;

import io.rollcall.loadbalancer.policy.Hedging;
import io.rollcall.loadbalancer.policy.RetryPolicy;
import io.rollcall.loadbalancer.policy.ServicePolicy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Reads the settings of retries and hedging. */
final class RetryReader {
    private static final int MAX_ATTEMPTS = 100;
    private static final int MAX_STATUSES = 200;
    private static final int MAX_PER_SECOND = 1_000_000;

    private RetryReader() {}

    static void readRetry(Value value, ServicePolicy.Builder policy) {
        if (value.isText("off")) {
            policy.retry(RetryPolicy.disabled());
            return;
        }
        policy.retry(retry -> value.fields(fields -> readRetryOptions(fields, retry)));
    }

    private static void readRetryOptions(Fields fields, RetryPolicy.Builder retry) {
        fields.read("attempts", v -> v.integer(1, MAX_ATTEMPTS, retry::attempts))
                .read("budget", v -> v.share(retry::budget))
                .read("minPerSecond", v -> v.integer(0, MAX_PER_SECOND, retry::minPerSecond))
                .read("onStatus", v -> readStatuses(v, retry))
                .read("onTimeout", v -> v.flag(retry::onTimeout))
                .read("nonIdempotentOnTooManyRequests", v -> v.flag(retry::nonIdempotentOnTooManyRequests))
                .read("backoff", v -> readBackoff(v, retry))
                .read("maxRetryAfter", v -> v.duration(retry::maxRetryAfter));
    }

    private static void readBackoff(Value value, RetryPolicy.Builder retry) {
        value.asValidMapping(RetryReader::readDelays)
                .ifPresent(delays -> value.runChecked(() -> retry.backoff(delays.base(), delays.max())));
    }

    private record Delays(Duration base, Duration max) {}

    /** Reads the delays of a backoff. As in Envoy, the maximum delay defaults to ten times the base delay. */
    private static Delays readDelays(Fields backoff) {
        Duration base = backoff.require("base").flatMap(Value::asDuration).orElse(Duration.ZERO);
        Duration max = backoff.find("max").flatMap(Value::asDuration).orElse(defaultMaxBackoff(base));
        return new Delays(base, max);
    }

    /** Returns Envoy's default maximum backoff for the given base. */
    static Duration defaultMaxBackoff(Duration base) {
        return base.multipliedBy(10);
    }

    private static void readStatuses(Value value, RetryPolicy.Builder retry) {
        List<Integer> statuses = new ArrayList<>();
        value.items(MAX_STATUSES, item -> item.integer(400, 599, statuses::add));
        retry.onStatus(statuses.stream().mapToInt(status -> status).toArray());
    }

    static void readHedging(Value value, ServicePolicy.Builder policy) {
        if (value.isText("off")) {
            policy.hedging(Hedging.disabled());
            return;
        }
        value.fields(fields -> fields.requireOneOf("after", "percentile")
                .read("after", v -> v.duration(delay -> policy.hedging(Hedging.after(delay))))
                .read("percentile", v -> v.number(share -> policy.hedging(Hedging.atPercentile(share)))));
    }
}
