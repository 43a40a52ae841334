/** Tests of the config package. */
package io.rollcall.spring.internal.config;
