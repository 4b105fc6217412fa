/**
 * The status reports of disks, logs and connections.
 *
 * <p>Threading: as each class says.
 */
@org.jspecify.annotations.NullMarked
package io.millrace.model.status;
