/**
 * The work of links on the controller's node: topics, settings, groups' offsets, promotion and
 * failover; and every node's report on its mirrors.
 *
 * <p>May import: bus, link, record and the model packages, Vert.x core.
 *
 * <p>Threading: the context of its verticle.
 */
@org.jspecify.annotations.NullMarked
package io.millrace.verticle.link;
