/**
 * The log shards: verticles that own open partitions, append, read, flush and maintain their logs,
 * and run their replication.
 *
 * <p>Threading: one shard runs on one thread at a time.
 */
@org.jspecify.annotations.NullMarked
package io.millrace.verticle.shard;
