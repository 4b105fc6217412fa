/**
 * The position of a stream in one partition, with the state of its table.
 *
 * <p>Threading: the event loop of the session; all loops share {@code TableMemory}.
 */
@org.jspecify.annotations.NullMarked
package io.millrace.endpoint.session.cursor;
