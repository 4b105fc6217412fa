/**
 * A node's knowledge of itself from one start to the next: the checks of a start against the
 * manifest, and the two repairs of a stopped node.
 *
 * <p>Threading: {@link io.millrace.node.NodeFiles} is safe from any thread; everything blocks.
 */
@org.jspecify.annotations.NullMarked
package io.millrace.node;
