@NullMarked
package io.rollcall.ai.apps;

import org.jspecify.annotations.NullMarked;
