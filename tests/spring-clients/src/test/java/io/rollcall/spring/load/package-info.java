/** Tests of load reporting. */
package io.rollcall.spring.load;
