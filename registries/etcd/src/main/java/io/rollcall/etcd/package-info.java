/**
 * The etcd backend. It stores each instance as a key with a lease, and talks to etcd through the JSON gateway. Start
 * with {@code EtcdRegistry}, which delegates to {@code EtcdRegistrations} and {@code EventStream}.
 */
@NullMarked
package io.rollcall.etcd;

import org.jspecify.annotations.NullMarked;
