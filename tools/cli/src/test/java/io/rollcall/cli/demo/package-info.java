/** Tests the demo with a small number of requests. */
@NullMarked
package io.rollcall.cli.demo;

import org.jspecify.annotations.NullMarked;
