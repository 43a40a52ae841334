package io.rollcall.mock.internal.http;

import io.rollcall.contract.RegistryContract;

/** Validates requests and responses against openapi.yaml. */
final class Contract extends RegistryContract {}
