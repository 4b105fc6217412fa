package io.millrace.access.login;

import io.millrace.endpoint.TestTls;
import io.millrace.testing.TestLoop;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.json.JsonObject;
import io.vertx.core.net.PemKeyCertOptions;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;

/**
 * An identity provider on this machine. It has its keys at {@code /jwks}, and at {@code /token} a
 * token for each client that was added.
 */
public final class TestProvider implements AutoCloseable {
  private final Vertx vertx = Vertx.vertx();
  private final Map<String, String> tokens = new ConcurrentHashMap<>();
  private final TestIssuer issuer;
  private final String base;

  /** The bearer token that the keys need; empty for none. */
  public volatile String bearer = "";

  /**
   * @param isTls whether it has a certificate of the test authority
   */
  public TestProvider(TestIssuer issuer, boolean isTls) {
    this.issuer = issuer;
    HttpServerOptions options = new HttpServerOptions().setSsl(isTls);
    options.setKeyCertOptions(
        new PemKeyCertOptions()
            .setCertPath(TestTls.pem("server", "cert"))
            .setKeyPath(TestTls.pem("server", "key")));
    int port =
        TestLoop.get(
                vertx.createHttpServer(options).requestHandler(this::answer).listen(0, "127.0.0.1"))
            .actualPort();
    this.base = (isTls ? "https" : "http") + "://127.0.0.1:" + port;
  }

  public String url(String path) {
    return base + path;
  }

  /** Gives this token to the client of this id. */
  public void addClient(String id, String token) {
    tokens.put(id, token);
  }

  private void answer(HttpServerRequest request) {
    String authorization = Objects.requireNonNullElse(request.getHeader("Authorization"), "");
    if (request.path().equals("/token")) {
      String client =
          new String(
              Base64.getDecoder().decode(authorization.split(" ", 2)[1]), StandardCharsets.UTF_8);
      request
          .response()
          .end(new JsonObject().put("access_token", tokens.get(client.split(":", 2)[0])).encode());
    } else if (request.path().equals("/moved")) {
      request.response().setStatusCode(302).putHeader("Location", url("/jwks")).end();
    } else if (bearer.isEmpty() || authorization.equals("Bearer " + bearer)) {
      request.response().end(issuer.jwks());
    } else {
      request.response().setStatusCode(401).end();
    }
  }

  @Override
  public void close() {
    TestLoop.get(vertx.close());
  }
}
