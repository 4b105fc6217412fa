/**
 * The searches that end with an answer: a key's latest record, its history, a table's rows, the
 * last records of a partition, and the records of a topic by time and text.
 *
 * <p>Threading: the event loop of the client.
 */
@org.jspecify.annotations.NullMarked
package io.millrace.endpoint.session.search;
