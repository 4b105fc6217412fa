/**
 * Replication between nodes: a follower's fetch loops, and the leader's answers to them.
 *
 * <p>Threading: each shard runs its own fetcher and handler on its thread. The verticle and the
 * flow control exist once per node.
 */
@org.jspecify.annotations.NullMarked
package io.millrace.verticle.replication;
