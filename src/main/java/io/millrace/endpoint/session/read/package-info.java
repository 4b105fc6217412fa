/**
 * The reading of records for sessions: streams with their cursors, the reads that they share,
 * filters, tables and lookups by key.
 *
 * <p>Threading: the event loop of the session; all loops share {@code TableMemory}.
 */
@org.jspecify.annotations.NullMarked
package io.millrace.endpoint.session.read;
