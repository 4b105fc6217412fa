package io.millrace.testing;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;

/**
 * The HTTP listener of a node. {@code send} returns any answer. The calls that return a body throw
 * an {@link IOException} with the status and body of an error. Immutable.
 */
public final class Http {
  /** The client of all tests, also for event streams and WebSockets. */
  public static final HttpClient CLIENT =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  private static final ObjectMapper JSON = new ObjectMapper();

  private final String address;
  private final HttpRequest.Builder template;
  private final boolean repeatsThrottled;

  private Http(String address, HttpRequest.Builder template, boolean repeatsThrottled) {
    this.address = address;
    this.template = template;
    this.repeatsThrottled = repeatsThrottled;
  }

  public static Http at(int port) {
    return at("127.0.0.1:" + port);
  }

  public static Http at(String hostAndPort) {
    return new Http(hostAndPort, HttpRequest.newBuilder(), false);
  }

  /** A copy whose requests have this header {@code Authorization}. */
  public Http as(String authorization) {
    return new Http(
        address, template.copy().setHeader("Authorization", authorization), repeatsThrottled);
  }

  /** A copy whose requests fail after this time. */
  public Http within(Duration timeout) {
    return new Http(address, template.copy().timeout(timeout), repeatsThrottled);
  }

  /** A copy that repeats a request while it is beyond a quota. */
  public Http repeatingThrottled() {
    return new Http(address, template, true);
  }

  /** A GET, to which the caller can add. */
  public HttpRequest.Builder request(String path) {
    return template.copy().uri(URI.create("http://" + address + path));
  }

  public HttpRequest.Builder request(String method, String path, Object json) {
    return request(path)
        .header("Content-Type", "application/json")
        .method(method, BodyPublishers.ofString(json.toString()));
  }

  public static HttpResponse<String> send(HttpRequest.Builder request) throws IOException {
    try {
      return CLIENT.send(request.build(), BodyHandlers.ofString());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new AssertionError("interrupted in " + request.build(), e);
    }
  }

  /** Sends a request without a body. */
  public HttpResponse<String> send(String method, String path) throws IOException {
    return answer(request(path).method(method, BodyPublishers.noBody()));
  }

  public HttpResponse<String> send(String method, String path, Object json) throws IOException {
    return answer(request(method, path, json));
  }

  private HttpResponse<String> answer(HttpRequest.Builder request) throws IOException {
    return repeatsThrottled ? Await.until(() -> unthrottled(request)) : send(request);
  }

  private static HttpResponse<String> unthrottled(HttpRequest.Builder request) {
    try {
      HttpResponse<String> answer = send(request);
      Await.require(!answer.body().contains("\"QUOTA_EXCEEDED\""), "throttled");
      return answer;
    } catch (IOException e) {
      throw new AssertionError(request.build() + " has no answer", e);
    }
  }

  public String text(String method, String path) throws IOException {
    return body(send(method, path));
  }

  public JsonObject get(String path) throws IOException {
    return new JsonObject(text("GET", path));
  }

  public JsonObject post(String path, Object json) throws IOException {
    return call("POST", path, json);
  }

  public JsonObject call(String method, String path, Object json) throws IOException {
    return new JsonObject(body(send(method, path, json)));
  }

  /** The answer to a GET as a tree, which can be searched and may be an array. */
  public JsonNode tree(String path) throws IOException {
    return JSON.readTree(text("GET", path));
  }

  /** The answer as a tree, to JSON that is written with single quotes. */
  public JsonNode tree(String method, String path, String json) throws IOException {
    return JSON.readTree(body(send(method, path, json.replace('\'', '"'))));
  }

  /** The description of a topic's first partition. */
  public JsonNode partition(String topic) throws IOException {
    return tree("/v1/topics/" + topic).get("partitions").get(0);
  }

  public JsonObject why(String subject) throws IOException {
    return get("/v1/why?about=" + URLEncoder.encode(subject, StandardCharsets.UTF_8));
  }

  private static String body(HttpResponse<String> answer) throws IOException {
    if (answer.statusCode() / 100 != 2) {
      throw new IOException(
          answer.request() + " answers " + answer.statusCode() + " " + answer.body());
    }
    return answer.body();
  }

  /** A number, which JSON has as text if it may be large; 0 if the member is absent. */
  public static long number(JsonObject json, String name) {
    return json.containsKey(name) ? Long.parseLong(String.valueOf(json.getValue(name))) : 0;
  }

  /** The elements of an array; none if the member is absent. */
  public static List<JsonObject> objects(JsonObject json, String name) {
    return json.getJsonArray(name, new JsonArray()).stream().map(JsonObject.class::cast).toList();
  }
}
