/**
 * The searches that end with an answer: a key's latest record, its history, a table's rows, and the
 * last records of a partition.
 *
 * <p>Threading: the event loop of the client.
 */
@org.jspecify.annotations.NullMarked
package io.millrace.endpoint.session.search;
