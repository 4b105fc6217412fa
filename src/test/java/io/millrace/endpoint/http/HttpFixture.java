package io.millrace.endpoint.http;

import io.millrace.endpoint.EndpointFixture;
import io.millrace.endpoint.HttpRoutes;
import io.millrace.endpoint.Listener;
import io.millrace.endpoint.NodeState;
import io.millrace.endpoint.session.SessionLoop;
import io.millrace.metrics.MicrometerMetrics;
import io.millrace.testing.SettingPairs;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** An HTTP endpoint on a free port. */
public final class HttpFixture extends EndpointFixture {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  public final NodeState state = new NodeState();
  public final MicrometerMetrics metrics;
  private final HttpEndpoint endpoint;

  /** Of the loop whose routes are being made. */
  public volatile RequestBodies bodies;

  private final HttpClient client = HttpClient.newBuilder().connectTimeout(TIMEOUT).build();

  /** Routes that a test adds. */
  public interface Routes {
    List<HttpRoutes> make(HttpFixture fixture, SessionLoop sessions);
  }

  private HttpFixture(MicrometerMetrics metrics, Routes routes, String... settings) {
    super(metrics, SettingPairs.over(Map.of("http.port", "0"), settings));
    this.metrics = metrics;
    endpoint =
        new HttpEndpoint(
            new HttpServices(
                Listener.HTTP,
                listener,
                this::sessions,
                state,
                (loop, bodies) -> {
                  this.bodies = bodies;
                  return routes.make(this, loop);
                },
                metrics::scrape,
                new SearchSlots(),
                new ManualFiles()));
    deploy(endpoint);
  }

  /** A ready node with these settings. */
  public static HttpFixture ready(String... keyValues) {
    return ready((fixture, sessions) -> List.of(), keyValues);
  }

  /** A ready node with these settings and routes. */
  public static HttpFixture ready(Routes routes, String... keyValues) {
    HttpFixture fixture = starting(routes, keyValues);
    fixture.state.toReady();
    return fixture;
  }

  static HttpFixture starting(Routes routes, String... keyValues) {
    return new HttpFixture(new MicrometerMetrics(10, 1_000), routes, keyValues);
  }

  public int port() {
    return endpoint.port();
  }

  public URI uri(String path) {
    return URI.create("http://localhost:" + port() + path);
  }

  /** Sends a request, body empty for none, and waits for its answer. */
  public HttpResponse<String> send(String method, String path, String body, String... headers) {
    HttpRequest.Builder request = HttpRequest.newBuilder(uri(path)).timeout(TIMEOUT);
    request.method(
        method,
        body.isEmpty()
            ? HttpRequest.BodyPublishers.noBody()
            : HttpRequest.BodyPublishers.ofString(body));
    if (!body.isEmpty() && headers.length == 0) {
      request.header("Content-Type", "application/json");
    }
    if (headers.length > 0) {
      request.headers(headers);
    }
    try {
      return client.send(request.build(), HttpResponse.BodyHandlers.ofString());
    } catch (java.io.IOException | InterruptedException e) {
      throw new AssertionError(method + " " + path, e);
    }
  }

  public HttpResponse<String> get(String path, String... headers) {
    return send("GET", path, "", headers);
  }

  static JsonObject json(HttpResponse<String> response) {
    return new JsonObject(response.body());
  }

  static String errorName(HttpResponse<String> response) {
    return json(response).getJsonObject("error").getString("name");
  }

  @Override
  public Future<Void> stop() {
    state.toStopping();
    return super.stop();
  }

  @Override
  public void close() {
    super.close();
    metrics.close();
  }
}
