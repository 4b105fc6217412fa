/**
 * Log compaction: keeps the last record of each key and removes the others, in the background.
 *
 * <p>Threading: a {@link io.millrace.log.compaction.Compactor} belongs to its shard's thread; the
 * tasks that it hands out run on a pool, one at a time; {@link
 * io.millrace.log.compaction.NodeCompaction} is shared by the shards of a node.
 */
@org.jspecify.annotations.NullMarked
package io.millrace.log.compaction;
