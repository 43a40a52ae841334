services:
  user-service:
    strategy: {name: least-request, choices: 3}
    hashKey: query.user
    laneHeader: x-lane
    require:
      - {env: prod, tier: [gold, silver]}
      - region: {present: true}
      - retired: {absent: true}
    prefer:
      - {zone: eu-1a}
      - {version: {in: [1.4.0, 1.4.1]}}
    routes:
      - when:
          x-canary: true
          method: [GET, HEAD]
          path: {prefix: /users/}
          query.debug: {present: true}
          header.method: {notIn: [a, b]}
          x-client: {regex: "web-\\d+"}
          x-internal: {absent: true}
          x-tier: {in: [gold, silver]}
        to: {version: ">=2 <3", track: {is: canary}}
        orElse:
          - {version: 2.x}
          - any
        strict: true
      - when:
          - {x-user: alice}
          - {x-user: bob}
        to: any
      - split:
          - {weight: 0, to: {version: 3.x}}
          - {weight: 90, to: {version: {is: v1}}}
          - {weight: 10, to: {version: 2}}
        stickyBy: x-user
    outlierDetection:
      slowness: false
      maxEjection: PT2M
      maxEjected: 25%
    drainingAsLastResort: false
    slowStart: {window: 1m30s, aggression: 1.5, minShare: 0.05}
    loadWeights: named_metrics.queue
    locality: {zone: eu-1a, minInstances: 3, fallback: [eu-1b, eu-1c]}
    instancesPerCaller: {size: 20, caller: order-7}
    timeout: 2s
    attemptTimeout: 300ms
    bulkhead: {maxConcurrentCalls: 50, maxQueuedCalls: 0}
    retry:
      attempts: 4
      budget: 0.1
      minPerSecond: 5
      onStatus: [429, 503]
      onTimeout: false
      nonIdempotentOnTooManyRequests: true
      backoff: {base: 40ms, max: 1s}
      maxRetryAfter: 500ms
    hedging: {percentile: 0.95}
  order-service:
    strategy: round-robin
    outlierDetection: off
    slowStart: 30s
    retry: off
    hedging: {after: 50ms}
