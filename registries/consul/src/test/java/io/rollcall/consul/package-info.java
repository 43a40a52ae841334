/** Tests the Consul backend against real agents and against stubs that send invalid responses. */
@NullMarked
package io.rollcall.consul;

import org.jspecify.annotations.NullMarked;
