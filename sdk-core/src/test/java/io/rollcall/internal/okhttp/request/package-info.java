/** Tests of service names, routing attributes, headers and redirects. */
@NullMarked
package io.rollcall.internal.okhttp.request;

import org.jspecify.annotations.NullMarked;
