/**
 * The latest record of each key of a log: recent keys in memory, all others in sorted files.
 *
 * <p>Threading: a {@link io.millrace.log.keys.KeyStore} belongs to its log's owner thread; blocks
 * and files are read and written on pools; {@link io.millrace.log.keys.NodeKeyIndexes} is shared by
 * the shards of a node.
 */
@org.jspecify.annotations.NullMarked
package io.millrace.log.keys;
