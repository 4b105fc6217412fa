/**
 * Transactions that the server writes for clients that have no transactional producer of their own.
 *
 * <p>Threading: one {@link io.millrace.endpoint.transaction.TransactionWriter} for each event loop.
 */
@org.jspecify.annotations.NullMarked
package io.millrace.endpoint.transaction;
