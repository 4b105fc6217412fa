/**
 * Millrace, an event-streaming server: the main class, from which one jar is broker and command
 * line.
 *
 * <p>Threading: none of its own, but for one that reads the requests of a test.
 */
@org.jspecify.annotations.NullMarked
package io.millrace;
