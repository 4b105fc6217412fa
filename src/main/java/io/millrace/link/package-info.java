/**
 * Links to other clusters as plain classes: what a mirror fetches and appends, and which topics,
 * offsets and ACLs come along.
 *
 * <p>Threading: as each class says.
 */
@org.jspecify.annotations.NullMarked
package io.millrace.link;
