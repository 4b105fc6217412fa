/**
 * The machine's files, disks, addresses and shell.
 *
 * <p>Threading: as each class says.
 */
@org.jspecify.annotations.NullMarked
package io.millrace.model.system;
