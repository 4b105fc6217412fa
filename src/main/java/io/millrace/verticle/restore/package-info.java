/**
 * The restore of a cluster or a topic from the backup in the object store, and of a topic from the
 * trash.
 *
 * <p>Threading: a restore blocks a thread of its own, and uses the bus on its client's context.
 */
@org.jspecify.annotations.NullMarked
package io.millrace.verticle.restore;
