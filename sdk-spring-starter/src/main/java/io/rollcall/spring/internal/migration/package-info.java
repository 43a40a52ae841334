/**
 * Translates the properties of the Eureka, Consul and Nacos clients to {@code rollcall.*} properties. Start with
 * {@code PropertyTranslation}. {@code UntranslatedClient} reports the properties of the Kubernetes and ZooKeeper
 * clients.
 */
@NullMarked
package io.rollcall.spring.internal.migration;

import org.jspecify.annotations.NullMarked;
