/**
 * Parsers for data as its senders have it, shared by the command line and the HTTP API: JSON,
 * lines, gzip, key fields, and the signatures of binary files.
 *
 * <p>Threading: no threads of its own; each object is used by one thread.
 */
@org.jspecify.annotations.NullMarked
package io.millrace.input;
