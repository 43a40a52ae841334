services:
  user-service:
    retry:
      totalTimeout: 2s
      perAttemptTimeout: 1s
#! 4:7: services.user-service.retry.totalTimeout: not supported: use timeout, next to retry
#! 5:7: services.user-service.retry.perAttemptTimeout: not supported: use attemptTimeout, next to retry
