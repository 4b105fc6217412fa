/**
 * The partitions in a data directory: what a start finds missing, which directories are deleted or
 * set aside, and the logs for the shards.
 *
 * <p>Threading: safe from any thread; whatever uses the disk blocks.
 */
@org.jspecify.annotations.NullMarked
package io.millrace.partition.storage;
