/**
 * The immutable image of the cluster's metadata: brokers, topics, partitions, settings, users and
 * ACLs.
 *
 * <p>Threading: immutable values, shared by reference.
 */
@org.jspecify.annotations.NullMarked
package io.millrace.model.image;
