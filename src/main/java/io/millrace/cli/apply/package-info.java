/**
 * A cluster as one YAML file: its export, and the plan that makes a cluster as the file says.
 *
 * <p>Threading: the command's thread, which waits for each reply.
 */
@org.jspecify.annotations.NullMarked
package io.millrace.cli.apply;
