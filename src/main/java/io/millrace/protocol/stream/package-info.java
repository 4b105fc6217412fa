/**
 * The codecs of the stream protocol, in Avro and in JSON, and the resume token.
 *
 * <p>Threading: a codec belongs to one thread; everything else is immutable.
 */
@org.jspecify.annotations.NullMarked
package io.millrace.protocol.stream;
