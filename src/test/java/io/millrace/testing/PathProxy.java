package io.millrace.testing;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.Set;

/** A reverse proxy for GET requests that serves a node below a path, and nothing outside it. */
public final class PathProxy implements AutoCloseable {
  private static final String PATH = "/tools/millrace";

  /** The JDK's client sends its own host, with which the page's origin would not agree. */
  private static final Set<String> DROPPED = Set.of("Host", "Origin", "Connection");

  private final HttpClient client =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final HttpServer server;
  private final URI node;

  public PathProxy(URI node) throws IOException {
    this.node = node;
    server = HttpServer.create(new InetSocketAddress(InetAddress.getByName("127.0.0.1"), 0), 0);
    server.createContext(PATH + "/", this::forward);
    server.start();
  }

  /** The proxy's URL for a path of the node. */
  public String url(String path) {
    return "http://127.0.0.1:" + server.getAddress().getPort() + PATH + path;
  }

  private void forward(HttpExchange exchange) throws IOException {
    URI target = node.resolve(exchange.getRequestURI().toString().substring(PATH.length()));
    HttpRequest.Builder request = HttpRequest.newBuilder(target);
    exchange
        .getRequestHeaders()
        .forEach(
            (name, values) -> {
              if (!DROPPED.contains(name)) {
                request.header(name, values.get(0));
              }
            });
    HttpResponse<byte[]> answer =
        client.sendAsync(request.build(), BodyHandlers.ofByteArray()).join();
    try (exchange) {
      answer.headers().map().forEach(exchange.getResponseHeaders()::put);
      exchange.sendResponseHeaders(
          answer.statusCode(), answer.body().length == 0 ? -1 : answer.body().length);
      exchange.getResponseBody().write(answer.body());
    }
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
