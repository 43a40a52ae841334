/** Tests of Spring Cloud's discovery clients against a real registry. */
package io.rollcall.spring.cloud;
