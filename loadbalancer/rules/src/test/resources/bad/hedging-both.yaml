services:
  user-service:
    hedging: {after: 10ms, percentile: 0.9}
#! 3:14: services.user-service.hedging: exactly one of the keys after and percentile is required
