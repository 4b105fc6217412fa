/**
 * The HTTP listener: request checks, REST, health, metrics and the console; other endpoints add
 * routes.
 *
 * <p>May import: endpoint, endpoint.access, endpoint.admin, endpoint.session.*, filter,
 * protocol.stream, bus, metrics, record, model, model.config, model.image, Avro (message objects),
 * Vert.x, Micrometer.
 *
 * <p>Threading: one endpoint per event loop, everything of it on that loop.
 */
@org.jspecify.annotations.NullMarked
package io.millrace.endpoint.http;
