package io.millrace.client;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The requests to a schema registry with several addresses. A request goes first to the address
 * that answered last. If that fails or is slow, the next is asked too, and the first answer counts.
 *
 * <p>Threading: any; it blocks.
 */
final class RegistryHttp {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final long NEXT_ADDRESS_MS = 300;
  private static final int SHOWN_CHARS = 300;

  private final List<String> urls;
  private final HttpClient http;
  private final @Nullable Supplier<String> authorization;
  private volatile int preferred;

  private record Attempt(int address, CompletableFuture<HttpResponse<String>> response) {}

  RegistryHttp(List<String> urls, HttpClient http, @Nullable Supplier<String> authorization) {
    this.urls = urls;
    this.http = http;
    this.authorization = authorization;
  }

  /**
   * Returns the body of the answer.
   *
   * @param json the body of a POST that may be repeated; null for a GET
   */
  String send(String path, @Nullable String json) throws InterruptedException {
    int first = preferred;
    List<Attempt> begun = new ArrayList<>();
    BlockingQueue<Attempt> ended = new LinkedBlockingQueue<>();
    List<String> failures = new ArrayList<>();
    try {
      while (failures.size() < urls.size()) {
        if (begun.size() < urls.size()) {
          Attempt next = begin((first + begun.size()) % urls.size(), path, json);
          begun.add(next);
          var _ = next.response().whenComplete((response, failure) -> ended.add(next));
        }
        Attempt attempt = ended.poll(NEXT_ADDRESS_MS, TimeUnit.MILLISECONDS);
        if (attempt != null) {
          try {
            HttpResponse<String> response = attempt.response().get();
            String body = body(path, response.statusCode(), response.body());
            preferred = attempt.address();
            return body;
          } catch (ExecutionException | IOException e) {
            failures.add(urls.get(attempt.address()) + ": " + e.getMessage());
          }
        }
      }
    } finally {
      begun.forEach(attempt -> attempt.response().cancel(true));
    }
    throw new StreamException(ErrorCode.CONNECTION_LOST, "no schema registry answers: " + failures);
  }

  private Attempt begin(int address, String path, @Nullable String json) {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create(urls.get(address) + path)).timeout(TIMEOUT);
    if (authorization != null) {
      request.header("Authorization", authorization.get());
    }
    if (json != null) {
      request
          .header("Content-Type", "application/json")
          .POST(HttpRequest.BodyPublishers.ofString(json));
    }
    return new Attempt(
        address, http.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString()));
  }

  /**
   * The body of a successful answer.
   *
   * @throws StreamException if the request is refused
   * @throws IOException if another address or a later attempt may succeed
   */
  static String body(String path, int status, String body) throws IOException {
    String refusal =
        "the registry answers %s with status %s: %s"
            .formatted(path, status, body.substring(0, Math.min(body.length(), SHOWN_CHARS)));
    return switch (status) {
      case 200 -> body;
      case 401 -> throw new StreamException(ErrorCode.AUTHENTICATION_FAILED, refusal);
      case 403 -> throw new StreamException(ErrorCode.TOPIC_AUTHORIZATION_FAILED, refusal);
      case 404 -> throw new StreamException(ErrorCode.NOT_FOUND, refusal);
      case 409, 413, 422 -> throw new StreamException(ErrorCode.INVALID_REQUEST, refusal);
      default -> throw new IOException(refusal);
    };
  }
}
