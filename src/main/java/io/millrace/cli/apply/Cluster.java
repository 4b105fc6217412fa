package io.millrace.cli.apply;

import io.millrace.client.Admin;
import io.millrace.client.UserDetails;
import io.millrace.model.StreamException;
import io.vertx.core.json.JsonObject;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The cluster that a file is about. Calls block, and fail with a {@code StreamException}. */
public interface Cluster {
  Admin admin();

  /**
   * Sends a request to the schema registry, and returns the body of the response.
   *
   * @throws StreamException NOT_FOUND for status 404
   */
  String registry(String method, String path, @Nullable JsonObject body);

  /** Whether an existing user can log in with this password. */
  boolean hasPassword(UserDetails user, String password);

  /** Starts a queue on topics, as its first worker would, and takes no job. */
  void startQueue(String queue, List<String> topics);
}
