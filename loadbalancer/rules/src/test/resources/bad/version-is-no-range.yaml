services:
  user-service:
    routes:
      - to: {version: two}
#! 4:23: services.user-service.routes[0].to.version: "two" (expected: a SemVer range such as 2.x, >=1.4 <2 or 1.4.2; to match any other version exactly, use {is: …}, or metadata("version").is(…) in Java)
#~ the schema does not know SemVer
