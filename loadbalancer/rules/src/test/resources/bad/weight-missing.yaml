services:
  user-service:
    routes:
      - split: [{to: any}]
#! 4:17: services.user-service.routes[0].split[0]: the key weight is required
