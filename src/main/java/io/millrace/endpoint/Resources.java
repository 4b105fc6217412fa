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
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.function.BiConsumer;

/**
 * The resources of the HTTP listener on one event loop: paths with their methods, each registered
 * with the rights that it needs and the inputs that it obeys.
 */
public final class Resources {
  private static final int TOO_MANY_REQUESTS = 429;

  /** The paths of Millrace's own API. Probes, files and the registry get the queries of others. */
  private static final String API = "/v1/";

  private final Router router;
  private final AccessControl access;
  private final RouteInputs.Check check;
  private final List<Request> requests = new ArrayList<>();
  private final Map<HttpConnection, ClientAccess> clients = new WeakHashMap<>();

  public Resources(Router router, AccessControl access, RouteInputs.Check check) {
    this.router = router;
    this.access = access;
    this.check = check;
  }

  /** A method of a path, such as {@code GET} of {@code /v1/topics/:topic}. */
  public record Request(HttpMethod method, String path, Needs needs, RouteInputs inputs) {}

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
   * or, behind a proxy, its address changes.
   */
  private ClientAccess accessOf(RoutingContext context, Needs needs, String type) {
    Identity identity = ClientLogins.identity(context);
    HttpConnection connection = context.request().connection();
    ClientAccess known = clients.get(connection);
    String address = HttpPeer.of(context).address();
    if (known == null || !known.isOf(identity) || !known.address().equals(address)) {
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
    private int last = -1;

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
      return register(method, needs, false, handler);
    }

    private Resource register(
        HttpMethod method,
        Needs needs,
        boolean hasBody,
        BiConsumer<RoutingContext, ClientAccess> handler) {
      last = requests.size();
      requests.add(
          new Request(
              method,
              path,
              needs,
              new RouteInputs(List.of(), false, hasBody, !path.startsWith(API))));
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
      return register(method, needs, true, handler);
    }

    /** Adds a handler that runs before those of {@link #on}; call it before that. */
    public Resource first(HttpMethod method, Handler<RoutingContext> handler) {
      router.route(method, path).handler(handler);
      return this;
    }

    /** Names the query parameters of the method that was added last; without this it has none. */
    public Resource taking(String... parameters) {
      return declare(List.of(parameters), false, false);
    }

    /** As {@link #taking}, for a parameter that may be repeated. */
    public Resource takingSeveral(String parameter) {
      return declare(List.of(parameter), true, false);
    }

    /** As {@link #taking}, for a handler that refuses all others, or passes the request on. */
    public Resource checkingItself(Collection<String> parameters) {
      return declare(List.copyOf(parameters), false, true);
    }

    private Resource declare(List<String> parameters, boolean areRepeatable, boolean isOpen) {
      Request added = requests.get(last);
      RouteInputs inputs =
          new RouteInputs(parameters, areRepeatable, added.inputs().hasBody(), isOpen);
      requests.set(last, new Request(added.method(), path, added.needs(), inputs));
      return this;
    }

    private void add(
        HttpMethod method, Needs needs, BiConsumer<RoutingContext, ClientAccess> handler) {
      int index = last;
      router
          .route(method, path)
          .handler(context -> check.readUnusedBody(context, requests.get(index).inputs()))
          .handler(
              context -> {
                check.refuseIgnored(context, requests.get(index).inputs());
                handle(context, accessOf(context, needs, method + " " + path), handler);
              });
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
