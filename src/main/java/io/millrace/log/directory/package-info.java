/**
 * The data directory: its identity, its lock, how the previous process stopped, the checkpoints of
 * its logs, and the directories of its partitions.
 *
 * <p>Threading: {@link io.millrace.log.directory.DataDirectory} is safe from any thread and blocks;
 * the rest are values.
 */
@org.jspecify.annotations.NullMarked
package io.millrace.log.directory;
