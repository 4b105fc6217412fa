package io.millrace.endpoint.http;

import io.millrace.endpoint.HttpRoutes;
import io.millrace.endpoint.OutgoingMemory;
import io.millrace.endpoint.Resources;
import io.millrace.endpoint.access.Needs;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.ext.web.RoutingContext;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.HexFormat;
import java.util.regex.Pattern;
import java.util.zip.GZIPInputStream;

/**
 * Routes for the manual, a static site below {@code /docs/}. The build has compressed its files
 * into the jar. Each request reads its file from there, so the node keeps none in memory.
 *
 * <p>Threading: one event loop; a worker reads the files.
 */
final class ManualRoutes implements HttpRoutes {
  private static final String PATH = "/docs/";
  private static final String FOLDER = "/io/millrace/manual/";

  /** No part of a name begins with a dot, so none leaves the folder. */
  private static final Pattern NAME = Pattern.compile("(?!.*/\\.)\\w[\\w./-]*");

  /** The end of a gzip file, which has the checksum and the length of its content. */
  private static final int TRAILER_BYTES = 8;

  /** The page for an address that the manual lacks. Its parameter is the path to the index. */
  private static final String MISSING_PAGE =
      """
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
      """;

  private final OutgoingMemory memory;

  ManualRoutes(OutgoingMemory memory) {
    this.memory = memory;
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
        // Many requests may have been admitted while their files were read.
        .andThen(read -> memory.requireRoom())
        .onSuccess(
            found -> {
              if (found instanceof File file) {
                send(context, name, file, isCompressed);
              } else if (found instanceof Elsewhere page) {
                redirect(context, page.location());
              } else {
                refuse(context, name, (Missing) found);
              }
            })
        .onFailure(context::fail);
  }

  private static Found read(String name, boolean isCompressed) throws IOException {
    byte[] stored;
    try (InputStream in =
        NAME.matcher(name).matches()
            ? ManualRoutes.class.getResourceAsStream(FOLDER + name + ".gz")
            : null) {
      if (in == null) {
        return guess(name);
      }
      stored = in.readAllBytes();
    }
    String tag =
        "W/\""
            + HexFormat.of().formatHex(stored, stored.length - TRAILER_BYTES, stored.length)
            + '"';
    if (isCompressed) {
      return new File(Buffer.buffer(stored), tag);
    }
    try (InputStream plain = new GZIPInputStream(new ByteArrayInputStream(stored))) {
      return new File(Buffer.buffer(plain.readAllBytes()), tag);
    }
  }

  /** Users leave out the extension or a folder's slash, or type the name of the Markdown file. */
  private static Found guess(String name) {
    String stem = name.replaceFirst("\\.md$", "");
    String last = stem.substring(stem.lastIndexOf('/') + 1);
    if (has(stem + ".html")) {
      return new Elsewhere(last + ".html");
    } else if (has(stem + "/index.html")) {
      return new Elsewhere(last + "/");
    } else if (last.equals("README") && has(stem.replaceFirst("README$", "index.html"))) {
      return new Elsewhere("./");
    }
    return new Missing(has("index.html"));
  }

  private static boolean has(String name) {
    return NAME.matcher(name).matches()
        && ManualRoutes.class.getResource(FOLDER + name + ".gz") != null;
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
          .end(MISSING_PAGE.formatted(root));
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
      response.end(file.content());
    }
  }
}
