package io.millrace.endpoint.http;

import io.millrace.endpoint.HttpRoutes;
import io.millrace.endpoint.Resources;
import io.millrace.endpoint.access.Needs;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.ext.web.RoutingContext;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Routes for the web console: its page, and below {@code /console/} the files that the page names
 * with their version. Browsers keep those for good, and ask for others after an upgrade. The page
 * connects to this server only, as its content security policy demands. Pages of others import the
 * JavaScript client from {@code /millrace.js}, and tools read {@code /openapi.yaml}.
 *
 * <p>Threading: one event loop.
 */
final class ConsoleRoutes implements HttpRoutes {
  private static final String FILES = "/console/";
  private static final String POLICY =
      "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' data:;"
          + " connect-src 'self' ws: wss:; base-uri 'none'; form-action 'none';"
          + " frame-ancestors 'none'";

  private final String traceUrl;
  private @Nullable Future<ConsoleFiles> files;

  /**
   * @param traceUrl where the page finds traces, as in {@code console.trace.url}
   */
  ConsoleRoutes(String traceUrl) {
    this.traceUrl = traceUrl;
  }

  @Override
  public void mount(Resources resources) {
    mountFile(resources, "/", ConsoleFiles::page);
    mountFile(resources, "/millrace.js", ConsoleFiles::client);
    mountFile(resources, "/openapi.yaml", ConsoleFiles::description);
    resources
        .at(FILES + "*")
        .on(
            HttpMethod.GET,
            Needs.NOTHING,
            (context, access) -> answer(context, files -> sendFile(context, files)))
        .end();
  }

  private void mountFile(
      Resources resources, String path, Function<ConsoleFiles, ConsoleFiles.File> file) {
    resources
        .at(path)
        .on(
            HttpMethod.GET,
            Needs.NOTHING,
            (context, access) -> answer(context, all -> send(context, file.apply(all), "no-cache")))
        .end();
  }

  /** Read on the first request: most nodes never show the console. */
  private void answer(RoutingContext context, Consumer<ConsoleFiles> sender) {
    Future<ConsoleFiles> read = files;
    if (read == null) {
      read = context.vertx().executeBlocking(() -> ConsoleFiles.read(traceUrl));
      files = read;
    }
    read.onSuccess(sender::accept).onFailure(context::fail);
  }

  /**
   * Sends a file of any version, so that a page from before an upgrade still finds the rest of
   * itself; but only those of this version are kept by browsers.
   */
  private static void sendFile(RoutingContext context, ConsoleFiles files) {
    String path = context.normalizedPath().substring(FILES.length());
    int slash = path.indexOf('/');
    ConsoleFiles.File file = files.find(path.substring(slash + 1));
    if (slash < 0 || file == null) {
      context.fail(new StreamException(ErrorCode.NOT_FOUND, "the console has no such file"));
      return;
    }
    boolean isCurrent = path.substring(0, slash).equals(files.version());
    send(context, file, isCurrent ? "public, max-age=31536000, immutable" : "no-store");
  }

  private static void send(RoutingContext context, ConsoleFiles.File file, String caching) {
    HttpServerResponse response = respond(context, file.type(), caching);
    Buffer content = file.content();
    if (acceptsGzip(context)) {
      response.putHeader(HttpHeaders.CONTENT_ENCODING, "gzip");
      content = file.compressed();
    }
    Download.send(context, content);
  }

  /** Sets the headers that every file of the console and the manual has. */
  static HttpServerResponse respond(RoutingContext context, String type, String caching) {
    return context
        .response()
        .putHeader(HttpHeaders.CONTENT_TYPE, type)
        .putHeader(HttpHeaders.CACHE_CONTROL, caching)
        .putHeader(HttpHeaders.VARY, HttpHeaders.ACCEPT_ENCODING)
        .putHeader("Content-Security-Policy", POLICY)
        .putHeader("Referrer-Policy", "no-referrer")
        .putHeader("X-Content-Type-Options", "nosniff");
  }

  static boolean acceptsGzip(RoutingContext context) {
    String accepted = context.request().getHeader(HttpHeaders.ACCEPT_ENCODING);
    return accepted != null && accepted.contains("gzip");
  }
}
