/**
 * The values of access control: users, principals, resources and ACLs, under the names that Kafka
 * gives them.
 *
 * <p>Threading: immutable values.
 */
@org.jspecify.annotations.NullMarked
package io.millrace.model.access;
