package io.millrace.client;

/**
 * The clients of one node over TCP, WebSocket and server-sent events. Kafka's are not counted.
 *
 * @param following those that have reached another node by themselves. The others outlive this node
 *     only with a proxy or a second configured address
 */
public record ClientCount(int nodeId, int connected, int following) {}
