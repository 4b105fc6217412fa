/**
 * The partitions of this node: log, role, pending acknowledgements and waiting fetches.
 *
 * <p>Threading: a partition and its parts are used by its owner thread alone; the {@link
 * io.millrace.log.LogTask}s that it returns run on a pool.
 */
@org.jspecify.annotations.NullMarked
package io.millrace.partition;
