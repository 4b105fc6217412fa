/**
 * The offline inspection of log files, for {@code log dump}, {@code log verify} and {@code log
 * export}. It never writes.
 *
 * <p>Threading: an inspector belongs to one thread and blocks. A broker may be appending meanwhile:
 * a write in progress at the end of the newest segment then looks incomplete.
 */
@org.jspecify.annotations.NullMarked
package io.millrace.log.inspect;
