/**
 * The keys of a log in memory: their digests, and maps from these to offsets.
 *
 * <p>Threading: a table belongs to one thread at a time; {@link io.millrace.log.keys.KeyBlock}s are
 * read on a pool; {@link io.millrace.log.keys.NodeKeyIndexes} is shared by the shards of a node.
 */
@org.jspecify.annotations.NullMarked
package io.millrace.log.keys;
