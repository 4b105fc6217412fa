/**
 * Admin operations, one class per subject, written once for the stream protocol and HTTP. Each
 * method checks the client's rights and returns a record; handlers and routes only translate. A
 * refusal is thrown, or fails the future.
 *
 * <p>Threading: an object is made for one request, and used on its client's event loop.
 */
@org.jspecify.annotations.NullMarked
package io.millrace.endpoint.admin;
