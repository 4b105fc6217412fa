/**
 * The commands for the nodes of a cluster and their health.
 *
 * <p>Threading: a command runs on the main thread and waits there for what it starts.
 */
@org.jspecify.annotations.NullMarked
package io.millrace.cli.cluster;
