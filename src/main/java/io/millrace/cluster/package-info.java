/**
 * Discovery and joining: how nodes find each other, the addresses of their buses, and which cluster
 * a node belongs to. Discovery (Hazelcast) only gives hints; nothing here elects leaders.
 *
 * <p>Threading: any thread where a class does not say otherwise.
 */
@org.jspecify.annotations.NullMarked
package io.millrace.cluster;
