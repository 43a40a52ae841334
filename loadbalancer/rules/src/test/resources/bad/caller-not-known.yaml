services:
  user-service:
    locality: {}
    instancesPerCaller: {size: 20}
#! 3:15: services.user-service.locality: the key zone is required, unless the document is loaded for a CallerIdentity.ofZone(zone)
#! 4:25: services.user-service.instancesPerCaller: the key caller is required, unless the document is loaded for a CallerIdentity.named(id)
#~ the schema does not know the caller
