/**
 * The command line: every command of {@code millrace}, its options, what it prints and its exit
 * codes.
 *
 * <p>Threading: a command runs on the main thread and waits there for what it starts.
 */
@org.jspecify.annotations.NullMarked
package io.millrace.cli;
