@org.jspecify.annotations.NullMarked
package io.rollcall.docs;
