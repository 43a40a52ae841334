services:
  user-service:
    slowStart: {minShare: 0.5}
  stock-service:
    slowStart: {window: soon, aggression: 2}
#! 3:16: services.user-service.slowStart: the key window is required
#! 5:25: services.stock-service.slowStart.window: …
