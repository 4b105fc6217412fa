/**
 * Kafka's command-line tools, as far as the init containers of Compose files use them.
 *
 * <p>Threading: the command's thread, which blocks.
 */
@org.jspecify.annotations.NullMarked
package io.millrace.cli.kafka;
