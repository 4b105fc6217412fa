/**
 * Access control: decides what principals may do, by the ACLs of the cluster.
 *
 * <p>Threading: immutable values.
 */
@org.jspecify.annotations.NullMarked
package io.millrace.access;
