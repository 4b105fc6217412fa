/**
 * Writes whose batches the server builds: plain, conditional and transactional ones, and their
 * encoding by a schema.
 *
 * <p>Threading: the event loop of the session; all loops share {@code NodeProducers}.
 */
@org.jspecify.annotations.NullMarked
package io.millrace.endpoint.session.write;
