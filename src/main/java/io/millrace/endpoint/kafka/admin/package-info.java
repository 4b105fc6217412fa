/**
 * Kafka's APIs for topics, settings, ACLs, users, quotas and the cluster.
 *
 * <p>Threading: one handler per API and event loop, used on that loop only.
 */
@org.jspecify.annotations.NullMarked
package io.millrace.endpoint.kafka.admin;
