package io.millrace.endpoint.http;

import static io.millrace.model.access.Operation.DESCRIBE;
import static io.millrace.model.access.ResourceType.CLUSTER;

import io.millrace.endpoint.HttpRoutes;
import io.millrace.endpoint.NodeState;
import io.millrace.endpoint.Resources;
import io.millrace.endpoint.SocketMemory;
import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.access.Needs;
import io.millrace.endpoint.session.IsolationDetector;
import io.millrace.endpoint.session.SessionServices;
import io.millrace.model.NodeId;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.RoutingContext;
import java.util.List;
import java.util.function.Supplier;

/**
 * Routes for monitoring: liveness (the process answers), readiness (recovery has finished and the
 * server is not stopping), serving (it is also in touch with its cluster), accepting (it also has
 * memory for new streams), having caught up (the next node may be stopped), and metrics.
 */
final class HealthRoutes implements HttpRoutes {
  private static final String METRICS_TYPE = "text/plain; version=0.0.4; charset=utf-8";

  private final Vertx vertx;
  private final NodeState state;
  private final SessionServices services;
  private final Supplier<String> scrape;

  HealthRoutes(Vertx vertx, NodeState state, SessionServices services, Supplier<String> scrape) {
    this.vertx = vertx;
    this.state = state;
    this.services = services;
    this.scrape = scrape;
  }

  @Override
  public void mount(Resources resources) {
    resources
        .at("/health/live")
        .on(HttpMethod.GET, Needs.NOTHING, (context, access) -> live(context))
        .end();
    resources
        .at("/health/ready")
        .on(HttpMethod.GET, Needs.NOTHING, (context, access) -> ready(context))
        .end();
    resources
        .at("/health/serving")
        .on(HttpMethod.GET, Needs.NOTHING, (context, access) -> serving(context))
        .end();
    resources
        .at("/health/accepting")
        .on(HttpMethod.GET, Needs.NOTHING, (context, access) -> accepting(context))
        .end();
    resources
        .at("/health/caught-up")
        .on(HttpMethod.GET, Needs.NOTHING, (context, access) -> caughtUp(context))
        .checkingItself(List.of("current")) // Probes may add any query.
        .end();
    resources.at("/metrics").on(HttpMethod.GET, Needs.to(DESCRIBE, CLUSTER), this::metrics).end();
  }

  private void live(RoutingContext context) {
    JsonReply.send(context, 200, new JsonObject().put("status", "live"));
  }

  private void ready(RoutingContext context) {
    int status = state.isReady() ? 200 : 503;
    JsonObject body = new JsonObject().put("status", state.toString());
    long lapsedMs = services.lease().lapsedMs();
    JsonReply.send(
        context,
        status,
        lapsedMs == 0 ? body : body.put("leaseLapsedMs", JsonReply.number(lapsedMs)));
  }

  private void serving(RoutingContext context) {
    if (isIsolated()) {
      JsonReply.send(context, 503, new JsonObject().put("status", "isolated"));
    } else {
      ready(context);
    }
  }

  private boolean isIsolated() {
    return state.isReady() && services.lease().lapsedMs() >= IsolationDetector.TIMEOUT_MS;
  }

  private void accepting(RoutingContext context) {
    if (!state.isReady()
        || isIsolated()
        || services.socketMemory().hasRoomFor(SocketMemory.Use.PROBE)) {
      serving(context);
    } else {
      context
          .response()
          .putHeader(HttpHeaders.RETRY_AFTER, Integer.toString(SocketMemory.RETRY_SECONDS));
      JsonReply.send(context, 503, new JsonObject().put("status", "full"));
    }
  }

  private void caughtUp(RoutingContext context) {
    NodeId self = new NodeId(services.nodeId().getAsInt());
    ReadinessProbe probe =
        new ReadinessProbe(self, state, services.lease(), services.clients().image());
    if ("true".equals(context.queryParams().get("current"))) {
      probe
          .isCurrent(services.clients().reports())
          .onFailure(context::fail)
          .onSuccess(isCurrent -> sendCaughtUp(context, isCurrent));
    } else {
      sendCaughtUp(context, probe.hasCaughtUp());
    }
  }

  private void sendCaughtUp(RoutingContext context, boolean hasCaughtUp) {
    if (hasCaughtUp) {
      JsonReply.send(context, 200, new JsonObject().put("status", "caught-up"));
    } else {
      JsonReply.send(
          context,
          503,
          new JsonObject().put("status", state.isReady() ? "catching-up" : state.toString()));
    }
  }

  /** Runs on a worker thread: there are many gauges, and no event loop should wait for them. */
  private void metrics(RoutingContext context, ClientAccess access) {
    access.require(DESCRIBE);
    vertx
        .executeBlocking(scrape::get, false)
        .onFailure(context::fail)
        .onSuccess(
            text ->
                context
                    .response()
                    .putHeader(HttpHeaders.CONTENT_TYPE, METRICS_TYPE)
                    .putHeader(HttpHeaders.CACHE_CONTROL, "no-store")
                    .end(text));
  }
}
