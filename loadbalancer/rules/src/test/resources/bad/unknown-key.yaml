services:
  user-service:
    stategy: random
#! 3:5: services.user-service.stategy: unknown key (expected: one of [attemptTimeout, bulkhead, drainingAsLastResort, hashKey, hedging, instancesPerCaller, laneHeader, loadWeights, locality, outlierDetection, prefer, require, retry, routes, slowStart, strategy, timeout]; did you mean strategy?)
