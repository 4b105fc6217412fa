/**
 * The codec of transaction records: keys and values of records in {@code __transaction_state}.
 *
 * <p>Threading: safe from any thread.
 */
@org.jspecify.annotations.NullMarked
package io.millrace.transaction.codec;
