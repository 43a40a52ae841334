/** Tests of the auto-configurations. */
package io.rollcall.spring.autoconfigure;
