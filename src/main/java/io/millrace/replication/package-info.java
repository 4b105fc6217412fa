/**
 * Replication of one partition as pure state machines: leader and follower roles, in-sync replicas
 * and high watermark.
 *
 * <p>Threading: a state machine belongs to its partition's owner thread.
 */
@org.jspecify.annotations.NullMarked
package io.millrace.replication;
