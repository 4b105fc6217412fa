/**
 * The codec of group records: keys and values of records in {@code __consumer_offsets}.
 *
 * <p>Threading: safe from any thread.
 */
@org.jspecify.annotations.NullMarked
package io.millrace.group.codec;
