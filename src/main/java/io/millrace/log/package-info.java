/**
 * The storage engine: the log of a partition as a sequence of record batches. All file access goes
 * through the interface {@link io.millrace.log.Disk}.
 *
 * <p>Threading: a log belongs to its partition's owner thread; {@link io.millrace.log.LogTask}s run
 * on a pool.
 */
@org.jspecify.annotations.NullMarked
package io.millrace.log;
