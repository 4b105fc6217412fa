/**
 * The background check of cold segments, which finds damage before the data is needed.
 *
 * <p>Threading: a scrubber belongs to its shard's thread; its tasks run on a pool. The shards share
 * one cycle.
 */
@org.jspecify.annotations.NullMarked
package io.millrace.log.scrub;
