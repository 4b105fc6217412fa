/**
 * The diagnosis of a node: collects the state of its groups, transactions, partitions and disk, and
 * makes the reports for which endpoints ask.
 *
 * <p>Threading: the context of the node's reports; what blocks runs on workers.
 */
@org.jspecify.annotations.NullMarked
package io.millrace.verticle.diagnosis;
