services: {user-service: {
  retry: {attempts: 0},
  outlierDetection: {maxEjected: 1.5},
  routes: [{split: [{weight: -1, to: {version: 2.x}}]}]}}
#! 2:21: services.user-service.retry.attempts: 0 (expected: an integer from 1 to 100)
#! 3:34: services.user-service.outlierDetection.maxEjected: 1.5 (expected: a share such as 0.1 or 10%, from 0 to 1)
#! 4:30: services.user-service.routes[0].split[0].weight: -1 (expected: an integer from 0 to 10000)
