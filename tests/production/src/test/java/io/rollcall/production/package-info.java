/** Tests the configuration that docs/guides/production.md recommends. */
@NullMarked
package io.rollcall.production;

import org.jspecify.annotations.NullMarked;
