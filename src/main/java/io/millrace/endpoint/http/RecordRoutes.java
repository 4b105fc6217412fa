package io.millrace.endpoint.http;

import static io.millrace.model.access.Operation.DELETE;
import static io.millrace.model.access.Operation.READ;
import static io.millrace.model.access.Operation.WRITE;
import static io.millrace.model.access.ResourceType.GROUP;
import static io.millrace.model.access.ResourceType.TOPIC;
import static io.millrace.model.access.ResourceType.TRANSACTIONAL_ID;

import io.millrace.endpoint.HttpRoutes;
import io.millrace.endpoint.Resources;
import io.millrace.endpoint.access.Needs;
import io.vertx.core.Future;
import io.vertx.core.http.HttpMethod;
import java.util.List;

/** Routes that write, read, find and delete records with single requests. */
final class RecordRoutes implements HttpRoutes {
  private final RecordReads reads;
  private final RecordSearches searches;
  private final RecordWrites writes;
  private final RecordDeletions deletions;
  private final RequestBodies bodies;
  private final BodyLimit limit;

  RecordRoutes(
      RecordReads reads,
      RecordSearches searches,
      RecordWrites writes,
      RecordDeletions deletions,
      RequestBodies bodies,
      BodyLimit limit) {
    this.reads = reads;
    this.searches = searches;
    this.writes = writes;
    this.deletions = deletions;
    this.bodies = bodies;
    this.limit = limit;
  }

  @Override
  public void mount(Resources resources) {
    resources
        .at("/v1/topics/:topic/records")
        .on(HttpMethod.GET, Needs.to(READ, TOPIC), reads::handle)
        .taking(
            "partition",
            "offset",
            "max",
            "waitMs",
            "isolation",
            "decode",
            "schemaVersion",
            "where",
            "select")
        .on(
            HttpMethod.POST,
            Needs.to(WRITE, TOPIC).and(READ, TOPIC),
            bodies.reader(List.of(MediaTypes.JSON, MediaTypes.BYTES), limit),
            writes::handle)
        .taking(
            "acks",
            "timeoutMs",
            "ifKeyOffset",
            "ifEndOffset",
            "encode",
            "schemaId",
            "key",
            "partition")
        .on(HttpMethod.DELETE, Needs.to(DELETE, TOPIC), deletions::handle)
        .end();
    resources
        .at("/v1/topics/:topic/find")
        .on(HttpMethod.GET, Needs.to(READ, TOPIC), searches::handle)
        .taking(
            "partition",
            "from",
            "match",
            "limit",
            "next",
            "decode",
            "schemaVersion",
            "where",
            "select")
        .end();
    resources
        .at("/v1/transactions")
        .on(
            HttpMethod.POST,
            Needs.to(WRITE, TOPIC).and(WRITE, TRANSACTIONAL_ID).and(READ, GROUP).and(READ, TOPIC),
            bodies.json(limit),
            writes::handleTransaction)
        .end();
  }

  @Override
  public Future<Void> close() {
    reads.close();
    return Future.succeededFuture();
  }
}
