/**
 * The shared parts of all commands: connections, options, output and exit codes.
 *
 * <p>Threading: a command runs on the main thread and waits there for what it starts.
 */
@org.jspecify.annotations.NullMarked
package io.millrace.cli.common;
