/**
 * Server-side load shedding and load reporting. Start with
 * {@link io.rollcall.spring.load.RollcallLoadSheddingAutoConfiguration}.
 */
@NullMarked
package io.rollcall.spring.load;

import org.jspecify.annotations.NullMarked;
