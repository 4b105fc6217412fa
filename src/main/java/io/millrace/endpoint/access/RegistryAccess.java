package io.millrace.endpoint.access;

import io.vertx.core.Future;

/**
 * The schema registry for clients of the stream protocol, with the permissions and the answers of
 * its REST API.
 *
 * <p>Threading: one event loop.
 */
public interface RegistryAccess {
  /** An HTTP status and a body in JSON. */
  record Answer(int status, String body) {}

  /** Answers a GET for a schema, for a version, or for the versions of a subject. */
  Future<Answer> read(ClientAccess access, String path);

  Future<Answer> register(ClientAccess access, String subject, String body);
}
