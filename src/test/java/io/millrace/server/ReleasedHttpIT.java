package io.millrace.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.endpoint.Listener;
import io.millrace.model.config.BrokerSettings;
import io.millrace.testing.Await;
import io.millrace.testing.Http;
import io.millrace.testing.JsonMembers;
import io.millrace.testing.Released;
import io.millrace.testing.ScrapedMetrics;
import io.millrace.testing.SettingPairs;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.WebSocket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletionException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Programs and dashboards that were made for the released HTTP listener find all they ask for. */
class ReleasedHttpIT {
  /** Such as {@code GET /v1/topics/{topic}?from= (Accept: text/event-stream)}. */
  private static final Pattern ROUTE =
      Pattern.compile("(\\S+) (\\S+)(?: +\\((?:Accept: )?(.*)\\))?");

  @TempDir private static Path data;
  private static Server server;

  @BeforeAll
  static void start() throws Exception {
    server = Server.open(BrokerSettings.of(SettingPairs.ofBroker(data)));
    post("/v1/topics/t", "{\"partitions\":2}");
    post(
        "/v1/topics/t/records",
        "{\"partition\":0,\"key\":\"k\",\"value\":\"v\",\"headers\":[{\"name\":\"h\",\"value\":\"x\"}]}");
    post("/v1/groups/g/positions", "{\"topic\":\"t\",\"to\":\"earliest\"}");
  }

  private static void post(String path, String json) throws Exception {
    HttpResponse<String> answer = Http.at(server.port(Listener.HTTP)).send("POST", path, json);
    assertThat(answer.statusCode()).as(answer.body()).isBetween(200, 201);
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  private static URI uri(String scheme, String path) {
    return URI.create(scheme + "://127.0.0.1:" + server.port(Listener.HTTP) + path);
  }

  private static HttpRequest.Builder request(String path) {
    return HttpRequest.newBuilder(uri("http", path));
  }

  @Test
  void shouldHaveEveryReleasedMetricWithItsType() throws Exception {
    // given: Vert.x adds this counter when the first client abandons a response
    int port = server.port(Listener.HTTP);
    String resets = "vertx_http_server_request_resets_total counter";
    assertThat(isStream("/v1/topics/t?from=latest", "text/event-stream")).isTrue();
    Await.until("there is " + resets, () -> ScrapedMetrics.types(port).contains(resets));

    // when
    List<String> today = ScrapedMetrics.types(port);

    // then
    Released.assertKept("metrics.txt", today);
  }

  @Test
  void shouldHaveOnlyMetricsThatTheReferenceLists() throws Exception {
    ScrapedMetrics.assertDocumented(server.port(Listener.HTTP));
  }

  @Test
  void shouldHaveTheMetricsOfTheDashboardOnASingleNode() throws Exception {
    assertThat(String.join("\n", ScrapedMetrics.types(server.port(Listener.HTTP))))
        .contains(
            "millrace_controller_active ",
            "millrace_controller_fenced_brokers",
            "millrace_controller_offline_partitions",
            "millrace_controller_unclean_elections",
            "millrace_replica_under_replicated_partitions");
  }

  @Test
  void shouldAnswerEveryReleasedMember() throws Exception {
    // given
    Set<String> requests = new TreeSet<>();
    Released.lines("http-json.txt")
        .forEach(line -> requests.add(line.substring(0, line.indexOf(": "))));

    // when
    List<String> today = new ArrayList<>();
    for (String get : requests) {
      today.addAll(Await.until(() -> membersOf(get)));
    }

    // then
    Released.assertKept("http-json.txt", today);
  }

  /** The members of a complete answer. A report that takes over a second is left out. */
  private static List<String> membersOf(String get) throws Exception {
    String json = Http.send(request(get.substring("GET ".length()))).body();
    List<String> members = new ArrayList<>();
    JsonMembers.of(json).forEach(member -> members.add(get + ": " + member));
    List<String> absent =
        Released.lines("http-json.txt").stream()
            .filter(line -> line.startsWith(get + ": ") && !members.contains(line))
            .toList();
    Await.require(absent.isEmpty(), "released, but gone or different: " + absent);
    return members;
  }

  @Test
  void shouldServeEveryReleasedRoute() throws Exception {
    // when
    List<String> served = new ArrayList<>();
    for (String route : Released.lines("routes.txt")) {
      if (isServed(route)) {
        served.add(route);
      }
    }

    // then
    Released.assertKept("routes.txt", served);
  }

  private static boolean isServed(String route) throws Exception {
    Matcher parts = ROUTE.matcher(route);
    assertThat(parts.matches()).as(route).isTrue();
    String method = parts.group(1);
    String path =
        parts
            .group(2)
            .replace("{topic}", "t")
            .replaceAll("\\{\\w+}", "1")
            .replace("from=", "from=latest");
    String kind = parts.group(3);
    if (method.equals("WebSocket")) {
      return kind == null
          ? isSocket(path, "")
          : Arrays.stream(kind.split(", ")).allMatch(protocol -> isSocket(path, protocol));
    }
    return kind == null ? isAllowed(method, path) : isStream(path, kind);
  }

  /** Asked by a method that no resource has, so that nothing happens. */
  private static boolean isAllowed(String method, String path) throws Exception {
    HttpResponse<String> refused =
        Http.send(request(path).method("TRACE", BodyPublishers.noBody()));
    return refused.statusCode() == 405
        && refused.headers().allValues("Allow").stream()
            .anyMatch(methods -> List.of(methods.split(", ")).contains(method));
  }

  private static boolean isStream(String path, String type) throws Exception {
    HttpResponse<InputStream> answer =
        Http.CLIENT.send(
            request(path).header("Accept", type).build(), BodyHandlers.ofInputStream());
    answer.body().close(); // It would go on for ever.
    return answer.statusCode() == 200
        && answer.headers().firstValue("Content-Type").orElse("").startsWith(type);
  }

  private static boolean isSocket(String path, String protocol) {
    WebSocket.Builder builder = Http.CLIENT.newWebSocketBuilder();
    if (!protocol.isEmpty()) {
      builder.subprotocols(protocol);
    }
    try {
      WebSocket socket = builder.buildAsync(uri("ws", path), new WebSocket.Listener() {}).join();
      socket.abort();
      return socket.getSubprotocol().equals(protocol);
    } catch (CompletionException refused) {
      return false;
    }
  }
}
