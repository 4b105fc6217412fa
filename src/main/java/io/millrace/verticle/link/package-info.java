/**
 * The work of links on the controller's node: topics, settings, groups' offsets, promotion and
 * failover; and every node's report on its mirrors.
 *
 * <p>Threading: the context of its verticle.
 */
@org.jspecify.annotations.NullMarked
package io.millrace.verticle.link;
