/**
 * Load-balanced calls over OkHttp. Start with {@link io.rollcall.internal.okhttp.BalancedClients}, which builds the
 * clients, and {@link io.rollcall.internal.okhttp.BalancingInterceptor}, which every call passes through. The logic
 * that all clients share is in {@code io.rollcall.internal.call}.
 */
@NullMarked
package io.rollcall.internal.okhttp;

import org.jspecify.annotations.NullMarked;
