/**
 * An implementation of the JDK's {@link java.net.http.HttpClient} on top of a load-balancing OkHttp client. Start with
 * {@link io.rollcall.internal.http.jdk.BalancedHttpClient}.
 */
@NullMarked
package io.rollcall.internal.http.jdk;

import org.jspecify.annotations.NullMarked;
