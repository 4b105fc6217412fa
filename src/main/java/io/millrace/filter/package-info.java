/**
 * The queries of readers: conditions on records, and the parts of their values that are selected.
 *
 * <p>May import: protocol.stream, schema.format, record, the model packages, and Jackson's parser.
 *
 * <p>Threading: queries are immutable; everything else belongs to one thread at a time.
 */
@org.jspecify.annotations.NullMarked
package io.millrace.filter;
