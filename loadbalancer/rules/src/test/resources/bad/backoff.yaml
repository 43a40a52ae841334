services:
  user-service:
    retry:
      backoff: {base: 1s, max: 10ms}
  order-service:
    retry:
      backoff: {max: 10ms}
  cart-service:
    retry:
      backoff: 10ms
#! 4:16: services.user-service.retry.backoff: max: 10ms (expected: base 1s or more)
#! 7:16: services.order-service.retry.backoff: the key base is required
#! 10:16: services.cart-service.retry.backoff: "10ms" (expected: a mapping)
