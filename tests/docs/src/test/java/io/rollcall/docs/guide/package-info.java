/**
 * The application that the Spring recipes of docs/guides/testing.md test. The recipes are compiled into this package.
 */
package io.rollcall.docs.guide;
