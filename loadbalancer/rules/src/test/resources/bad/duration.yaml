services:
  user-service:
    slowStart: 30
    outlierDetection: {maxEjection: 0s}
    hedging: {after: 25h}
#! 3:16: services.user-service.slowStart: 30 (expected: a duration such as 500ms, 10s, 1m30s or PT10S, at most 24h)
#! 4:37: services.user-service.outlierDetection.maxEjection: "0s" (expected: > 0)
#! 5:22: services.user-service.hedging.after: "25h" (expected: a duration such as 500ms, 10s, 1m30s or PT10S, at most 24h)
