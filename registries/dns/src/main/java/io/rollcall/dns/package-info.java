/**
 * The DNS backend, which supports only discovery. Start with {@code DnsRegistry}. {@code ServiceLookup} resolves a
 * service, and {@code NameServers} sends the queries.
 */
@NullMarked
package io.rollcall.dns;

import org.jspecify.annotations.NullMarked;
