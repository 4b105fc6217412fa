package io.millrace.pairs;

import io.millrace.endpoint.Listener;
import io.millrace.testing.Await;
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
import java.util.List;

/** The HTTP requests of a user. Calls throw an IOException with the body of an error. */
record Http(Login login) {
  static final HttpClient CLIENT =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  HttpRequest.Builder request(String path) {
    return HttpRequest.newBuilder(URI.create("http://" + login.address(Listener.HTTP) + path))
        .timeout(Await.LIMIT)
        .header("Authorization", login.authorization());
  }

  JsonObject get(String path) throws IOException {
    return new JsonObject(text(request(path).build()));
  }

  JsonObject send(String method, String path, Object json) throws IOException {
    return new JsonObject(
        text(
            request(path)
                .header("Content-Type", "application/json")
                .method(method, BodyPublishers.ofString(json.toString()))
                .build()));
  }

  /** The body of the answer; a request beyond a quota is repeated. */
  String text(HttpRequest request) throws IOException {
    HttpResponse<String> answer =
        Await.until(
            () -> {
              HttpResponse<String> next = once(request);
              Await.require(!next.body().contains("\"QUOTA_EXCEEDED\""), "throttled");
              return next;
            });
    if (answer.statusCode() / 100 != 2) {
      throw new IOException(request + " answers " + answer.statusCode() + " " + answer.body());
    }
    return answer.body();
  }

  private static HttpResponse<String> once(HttpRequest request) {
    try {
      return CLIENT.send(request, BodyHandlers.ofString());
    } catch (IOException | InterruptedException e) {
      throw new AssertionError(request + " has no answer", e);
    }
  }

  JsonObject why(String subject) throws IOException {
    return get("/v1/why?about=" + URLEncoder.encode(subject, StandardCharsets.UTF_8));
  }

  /** A number, which JSON has as text if it may be large; 0 if the member is absent. */
  static long number(JsonObject json, String name) {
    return json.containsKey(name) ? Long.parseLong(String.valueOf(json.getValue(name))) : 0;
  }

  /** The elements of an array; none if the member is absent. */
  static List<JsonObject> objects(JsonObject json, String name) {
    return json.getJsonArray(name, new JsonArray()).stream().map(JsonObject.class::cast).toList();
  }
}
