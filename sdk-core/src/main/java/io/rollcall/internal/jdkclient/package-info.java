/**
 * An implementation of the JDK's {@link java.net.http.HttpClient} on top of a load-balancing OkHttp client. Start with
 * {@link io.rollcall.internal.jdkclient.BalancedHttpClient}.
 */
@NullMarked
package io.rollcall.internal.jdkclient;

import org.jspecify.annotations.NullMarked;
