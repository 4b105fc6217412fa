/**
 * The codec of the metadata log's records, in Avro's single-object encoding, so that each record
 * names the schema that wrote it.
 *
 * <p>Threading: safe from any thread.
 */
@org.jspecify.annotations.NullMarked
package io.millrace.metadata.codec;
