services:
  user-service:
    routes:
      - when: {x-user: a}
#! 4:9: services.user-service.routes[0]: exactly one of the keys to and split is required
