services:
  user-service:
    routes:
      - when: {x-user: [a, a]}
        to: any
#! 4:28: services.user-service.routes[0].when.x-user[1]: "a" (expected: no duplicate values)
