/**
 * The HTTP listener: request checks, REST, health, metrics and the console; other endpoints add
 * routes.
 *
 * <p>Threading: one endpoint per event loop, everything of it on that loop.
 */
@org.jspecify.annotations.NullMarked
package io.millrace.endpoint.http;
