/** Tests of the startup package. */
package io.rollcall.spring.internal.startup;
