services:
  user-service:
    routes:
      - to: {version: two}
#! 4:23: services.user-service.routes[0].to.version: "two" (expected: a SemVer range such as 2.x, >=1.4 <2 or 1.4.2; otherwise use {is: …} in YAML, version.is=… in properties or metadata("version").is(…) in Java)
#~ the schema does not know SemVer
