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

  private final OutgoingMemory memory;

  ManualRoutes(OutgoingMemory memory) {
    this.memory = memory;
  }

  private record File(Buffer content, String tag) {}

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
      context.response().setStatusCode(302).putHeader(HttpHeaders.LOCATION, "docs/").end();
      return;
    }
    String name = path.substring(PATH.length()) + (path.endsWith("/") ? "index.html" : "");
    boolean isCompressed = ConsoleRoutes.acceptsGzip(context);
    context
        .vertx()
        .executeBlocking(() -> read(name, isCompressed))
        // Many requests may have been admitted while their files were read.
        .andThen(read -> memory.requireRoom())
        .onSuccess(file -> send(context, name, file, isCompressed))
        .onFailure(context::fail);
  }

  private static File read(String name, boolean isCompressed) throws IOException {
    byte[] stored;
    try (InputStream in =
        NAME.matcher(name).matches()
            ? ManualRoutes.class.getResourceAsStream(FOLDER + name + ".gz")
            : null) {
      if (in == null) {
        throw new StreamException(
            ErrorCode.NOT_FOUND,
            ManualRoutes.class.getResource(FOLDER + "index.html.gz") == null
                ? "this build has no manual; Maven renders it"
                : "the manual has no such page; its index is at " + PATH);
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
