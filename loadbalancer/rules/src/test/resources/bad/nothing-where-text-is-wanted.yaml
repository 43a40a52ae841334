services:
  user-service:
    require: {env: }
#! 3:19: services.user-service.require.env: nothing (expected: a string, a list of strings, or a mapping of is, in, sameAs, present or absent)
