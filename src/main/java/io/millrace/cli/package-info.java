/**
 * The command line: the list of the commands of {@code millrace}, and their help. Each group of
 * commands has a subpackage.
 *
 * <p>Threading: a command runs on the main thread and waits there for what it starts.
 */
@org.jspecify.annotations.NullMarked
package io.millrace.cli;
