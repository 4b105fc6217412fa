/**
 * Readers that make records of files as people save them: lines, JSON, CSV or a file as a whole,
 * compressed or not, in the encodings that spreadsheets and editors write.
 *
 * <p>Threading: one thread; readers block.
 */
@org.jspecify.annotations.NullMarked
package io.millrace.cli.input;
