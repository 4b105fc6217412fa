/**
 * A decoder of Avro's binary form that refuses damaged or hostile bytes, which cannot use up the
 * memory.
 *
 * <p>Threading: one thread per decoder.
 */
@org.jspecify.annotations.NullMarked
package io.millrace.avro;
