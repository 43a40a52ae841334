/** Tests of the registration package. */
package io.rollcall.spring.internal.registration;
