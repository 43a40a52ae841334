/** Tests the built-in clients against the servers that users run, with those servers' default limits. */
package io.rollcall.spring.servers;
