/**
 * Links to other clusters as plain classes: what a mirror fetches and appends, and which topics,
 * offsets and ACLs come along.
 *
 * <p>May import: partition, log, schema with its codec, record and the model packages.
 *
 * <p>Threading: as each class says.
 */
@org.jspecify.annotations.NullMarked
package io.millrace.link;
