/** An application that registers with Rollcall, and calls user-service through it. */
@NullMarked
package com.example;

import org.jspecify.annotations.NullMarked;
