services:
  user-service:
    routes:
      - to: any
        stickyBy: user-id
#! 5:9: services.user-service.routes[0].stickyBy: this key applies only to a route with split
