/** Tests of the migration package. */
package io.rollcall.spring.internal.migration;
