/**
 * The retention of logs: which segments are deleted, and the clock for that decision.
 *
 * <p>Threading: {@link io.millrace.log.retention.RetentionClock} is safe from any thread; the rest
 * are values and pure functions.
 */
@org.jspecify.annotations.NullMarked
package io.millrace.log.retention;
