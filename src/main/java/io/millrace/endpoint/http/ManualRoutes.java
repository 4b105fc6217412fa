package io.millrace.endpoint.http;

import io.millrace.endpoint.HttpRoutes;
import io.millrace.endpoint.Resources;
import io.millrace.endpoint.access.Needs;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.ext.web.RoutingContext;
import java.io.IOException;

/**
 * Routes for the manual, a static site below {@code /docs/}.
 *
 * <p>Threading: one event loop; a worker reads the files.
 */
final class ManualRoutes implements HttpRoutes {
  private static final String PATH = "/docs/";

  private final ManualFiles files;

  ManualRoutes(ManualFiles files) {
    this.files = files;
  }

  private sealed interface Found {}

  private record File(Buffer content, String tag) implements Found {}

  /** The page that an inexact address means, relative to that address. */
  private record Elsewhere(String location) implements Found {}

  private record Missing(boolean hasIndex) implements Found {}

  @Override
  public void mount(Resources resources) {
    resources
        .at(PATH + "*")
        .on(HttpMethod.GET, Needs.NOTHING, (context, access) -> answer(context))
        .end();
  }

  private void answer(RoutingContext context) {
    String path = context.normalizedPath();
    if (!path.startsWith(PATH)) {
      // Relative, as the pages' links are, because a proxy may serve the node below a path.
      redirect(context, "docs/");
      return;
    }
    String name = path.substring(PATH.length()) + (path.endsWith("/") ? "index.html" : "");
    boolean isCompressed = ConsoleRoutes.acceptsGzip(context);
    context
        .vertx()
        .executeBlocking(() -> read(name, isCompressed))
        .onSuccess(
            found -> {
              switch (found) {
                case File file -> send(context, name, file, isCompressed);
                case Elsewhere page -> redirect(context, page.location());
                case Missing missing -> refuse(context, name, missing);
              }
            })
        .onFailure(context::fail);
  }

  private Found read(String name, boolean isCompressed) throws IOException {
    ManualFiles.File file = files.read(name, isCompressed);
    return file == null ? guess(name) : new File(file.content(), file.tag());
  }

  /** Users leave out the extension or a folder's slash, or type the name of the Markdown file. */
  private static Found guess(String name) {
    String stem = name.replaceFirst("\\.md$", "");
    String last = stem.substring(stem.lastIndexOf('/') + 1);
    if (ManualFiles.has(stem + ".html")) {
      return new Elsewhere(last + ".html");
    } else if (ManualFiles.has(stem + "/index.html")) {
      return new Elsewhere(last + "/");
    } else if (last.equals("README")
        && ManualFiles.has(stem.replaceFirst("README$", "index.html"))) {
      return new Elsewhere("./");
    }
    return new Missing(ManualFiles.has("index.html"));
  }

  private static void redirect(RoutingContext context, String location) {
    context.response().setStatusCode(302).putHeader(HttpHeaders.LOCATION, location).end();
  }

  private static void refuse(RoutingContext context, String name, Missing missing) {
    String accepted = context.request().getHeader(HttpHeaders.ACCEPT);
    if (accepted != null && accepted.contains("text/html") && missing.hasIndex()) {
      String root = "../".repeat((int) name.chars().filter(each -> each == '/').count());
      ConsoleRoutes.respond(context, ConsoleFiles.typeOf("index.html"), "no-store")
          .setStatusCode(404)
          .end(missingPage(root));
    } else {
      context.fail(
          new StreamException(
              ErrorCode.NOT_FOUND,
              missing.hasIndex()
                  ? "the manual has no such page; its index is at " + PATH
                  : "this build has no manual; Maven renders it"));
    }
  }

  private static void send(RoutingContext context, String name, File file, boolean isCompressed) {
    HttpServerResponse response =
        ConsoleRoutes.respond(context, ConsoleFiles.typeOf(name), "no-cache")
            .putHeader(HttpHeaders.ETAG, file.tag());
    if (file.tag().equals(context.request().getHeader(HttpHeaders.IF_NONE_MATCH))) {
      response.setStatusCode(304).end();
    } else {
      if (isCompressed) {
        response.putHeader(HttpHeaders.CONTENT_ENCODING, "gzip");
      }
      Download.send(context, file.content());
    }
  }

  /** The page for an address that the manual lacks. */
  private static String missingPage(String root) {
    return """
      <!doctype html>
      <html lang="en">
      <meta name="viewport" content="width=device-width, initial-scale=1">
      <title>No such page · Millrace</title>
      <link rel="stylesheet" href="%1$sassets/manual.css">
      <main class="missing">
      <h1>The manual has no such page</h1>
      <p>The address may be mistyped, or belong to another release.</p>
      <p><a href="%1$sindex.html">Browse or search the manual</a></p>
      </main>
      """
        .formatted(root);
  }
}
