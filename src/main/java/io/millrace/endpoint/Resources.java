package io.millrace.endpoint;

import io.millrace.endpoint.access.AccessControl;
import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.access.ClientLogins;
import io.millrace.endpoint.access.Needs;
import io.millrace.model.access.Identity;
import io.millrace.model.quota.QuotaKey;
import io.millrace.quota.ClientQuotas;
import io.vertx.core.Handler;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.function.BiConsumer;

/**
 * The resources of the HTTP listener on one event loop: paths with their methods, each registered
 * with the rights that it needs.
 */
public final class Resources {
  private static final int TOO_MANY_REQUESTS = 429;

  private final Router router;
  private final AccessControl access;
  private final List<Request> requests = new ArrayList<>();
  private final Map<HttpConnection, ClientAccess> clients = new WeakHashMap<>();

  public Resources(Router router, AccessControl access) {
    this.router = router;
    this.access = access;
  }

  /** A method of a path, such as {@code GET} of {@code /v1/topics/:topic}. */
  public record Request(HttpMethod method, String path, Needs needs) {}

  /** Adds methods to a path. */
  public Resource at(String path) {
    return new Resource(path);
  }

  /** All requests that the listener answers, except HEAD. */
  public List<Request> requests() {
    return List.copyOf(requests);
  }

  /** Answers 429 with {@code Retry-After} if the client has used up a quota. */
  private static void handle(
      RoutingContext context,
      ClientAccess access,
      BiConsumer<RoutingContext, ClientAccess> handler) {
    ClientQuotas quotas = access.quotas();
    if (!quotas.isUnlimited()) {
      context.addHeadersEndHandler(
          sent -> {
            if (context.response().getStatusCode() == TOO_MANY_REQUESTS) {
              long seconds = Math.max(1, Math.round(quotas.pauseMs(QuotaKey.values()) / 1_000.0));
              context.response().putHeader(HttpHeaders.RETRY_AFTER, Long.toString(seconds));
            }
          });
      quotas.require(QuotaKey.REQUEST_PERCENTAGE);
    }
    quotas.timed(() -> handler.accept(context, access));
  }

  /**
   * The access of a request's client. Requests in one connection are of one client, unless its user
   * changes.
   */
  private ClientAccess accessOf(RoutingContext context, Needs needs, String type) {
    Identity identity = ClientLogins.identity(context);
    HttpConnection connection = context.request().connection();
    ClientAccess known = clients.get(connection);
    if (known == null || !known.isOf(identity)) {
      String address = context.request().remoteAddress().hostAddress();
      known = access.of(identity, address, Needs.NOTHING);
      clients.put(connection, known);
    }
    return known.with(needs, type);
  }

  /**
   * A path and its methods. Other methods are answered 405 with the list of those that it supports.
   */
  public final class Resource {
    private final String path;
    private final List<String> methods = new ArrayList<>();

    private Resource(String path) {
      this.path = path;
    }

    /**
     * Adds a method; HEAD is answered like GET, without the body.
     *
     * @param handler gets the client's access to what the request names
     */
    public Resource on(
        HttpMethod method, Needs needs, BiConsumer<RoutingContext, ClientAccess> handler) {
      requests.add(new Request(method, path, needs));
      add(method, needs, handler);
      if (method.equals(HttpMethod.GET)) {
        add(HttpMethod.HEAD, needs, handler);
      }
      return this;
    }

    /**
     * Adds a method whose requests have a body.
     *
     * @param body reads it before the handler runs
     */
    public Resource on(
        HttpMethod method,
        Needs needs,
        Handler<RoutingContext> body,
        BiConsumer<RoutingContext, ClientAccess> handler) {
      router.route(method, path).handler(body);
      return on(method, needs, handler);
    }

    private void add(
        HttpMethod method, Needs needs, BiConsumer<RoutingContext, ClientAccess> handler) {
      router
          .route(method, path)
          .handler(
              context -> handle(context, accessOf(context, needs, method + " " + path), handler));
      methods.add(method.name());
    }

    /** Refuses all other methods; call it last. */
    public void end() {
      String allow = String.join(", ", methods);
      router
          .route(path)
          .handler(
              context -> {
                context.response().putHeader(HttpHeaders.ALLOW, allow);
                context.fail(405);
              });
    }
  }
}
