/**
 * The journal of writes, which lets one fsync serve many partitions, and its replay at a start.
 *
 * <p>Threading: pool threads; blocking.
 */
@org.jspecify.annotations.NullMarked
package io.millrace.log.journal;
