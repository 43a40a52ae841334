service: {}
#! 1:1: the key services is required
#! 1:1: service: unknown key (expected: one of [$schema, services]; did you mean services?)
