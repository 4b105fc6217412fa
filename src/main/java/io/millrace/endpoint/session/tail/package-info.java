/**
 * The shared tails, which read a partition once for many streams. A recipient is a cursor that a
 * tail reads for, and a turn is a slice of the loop's time.
 *
 * <p>Threading: each event loop has its own tails.
 */
@org.jspecify.annotations.NullMarked
package io.millrace.endpoint.session.tail;
