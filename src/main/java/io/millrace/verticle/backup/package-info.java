/**
 * The backup and the sweep on the controller's node, and every node's view of the object store.
 *
 * <p>Threading: as each class says. Backups and sweeps block, and have a thread each.
 */
@org.jspecify.annotations.NullMarked
package io.millrace.verticle.backup;
