package io.millrace.endpoint.http;

import io.vertx.core.buffer.Buffer;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.zip.CRC32C;
import java.util.zip.Deflater;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;

/**
 * The files of the web console from the jar, as they are and compressed, and the JavaScript client.
 * Their version is a checksum of all files of the console.
 */
final class ConsoleFiles {
  private static final String FOLDER = "/io/millrace/console/";
  private static final String PAGE = "index.html";
  private static final String DESCRIPTION = "../http/openapi.yaml";
  private static final String CLIENT_FOLDER = "../javascript/";
  private static final String CLIENT = "millrace.js";

  /** In the place of the version in the page's addresses. */
  private static final String VERSION = "VERSION";

  private static final String TRACE_URL = "TRACE_URL";

  static final List<String> NAMES =
      List.of(
          "answers.js",
          "api.js",
          "app.js",
          "chart.js",
          "config.js",
          "connections.js",
          "console.css",
          "create.js",
          "diff.js",
          "download.js",
          "erase.js",
          "erasures.js",
          "events.js",
          "format.js",
          "group.js",
          "groups.js",
          "icon.svg",
          "links.js",
          "live.js",
          "memory.js",
          "moves.js",
          "nodes.js",
          "overview.js",
          "queue.js",
          "jobs.js",
          "quotas.js",
          "records.js",
          "repair.js",
          "split.js",
          "restore.js",
          "rows.js",
          "schemas.js",
          "search.js",
          "settings.js",
          "preview.js",
          "skip.js",
          "store.js",
          "timeline.js",
          "topic.js",
          "topics.js",
          "transactions.js",
          "ui.js",
          "users.js",
          "value.js",
          "why.js",
          "write.js",
          "lib/hooks.js",
          "lib/htm.js",
          "lib/preact.js",
          "lib/uplot.css",
          "lib/uplot.js");

  /** A file with its media type. */
  record File(String type, Buffer content, Buffer compressed) {
    private static File of(String name, byte[] content) {
      return new File(typeOf(name), Buffer.buffer(content), Buffer.buffer(compress(content)));
    }

    private static byte[] compress(byte[] content) {
      ByteArrayOutputStream bytes = new ByteArrayOutputStream();
      try (OutputStream out = new BestGzip(bytes)) {
        out.write(content);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      return bytes.toByteArray();
    }
  }

  /** Gzip takes its level only this way. */
  private static final class BestGzip extends GZIPOutputStream {
    private BestGzip(OutputStream out) throws IOException {
      super(out);
      def.setLevel(Deflater.BEST_COMPRESSION);
    }
  }

  private final Map<String, File> files = new LinkedHashMap<>();
  private final String version;
  private final File page;
  private final File client;
  private final File description = File.of(DESCRIPTION, content(DESCRIPTION));

  private ConsoleFiles(String traceUrl) {
    CRC32C sum = new CRC32C();
    for (String name : NAMES) {
      byte[] content = content(name);
      sum.update(content);
      files.put(name, File.of(name, content));
    }
    version = Long.toHexString(sum.getValue());
    String text =
        new String(content(PAGE), StandardCharsets.UTF_8)
            .replace(VERSION, version)
            .replace(TRACE_URL, traceUrl.replace("&", "&amp;").replace("\"", "&quot;"));
    page = File.of(PAGE, text.getBytes(StandardCharsets.UTF_8));
    String bundle =
        ModuleBundle.of(
            CLIENT, name -> new String(content(CLIENT_FOLDER + name), StandardCharsets.UTF_8));
    client = File.of(CLIENT, bundle.getBytes(StandardCharsets.UTF_8));
  }

  /** Reads and compresses all files, which takes some milliseconds. */
  static ConsoleFiles read(String traceUrl) {
    return new ConsoleFiles(traceUrl);
  }

  /** The media type of a file of the console or the manual. */
  static String typeOf(String name) {
    return switch (name.substring(name.lastIndexOf('.') + 1)) {
      case "html" -> "text/html; charset=utf-8";
      case "css" -> "text/css; charset=utf-8";
      case "txt" -> "text/plain; charset=utf-8";
      case "json" -> "application/json";
      case "yaml" -> "application/yaml";
      case "svg" -> "image/svg+xml";
      case "png" -> "image/png";
      default -> "text/javascript; charset=utf-8";
    };
  }

  private static byte[] content(String name) {
    String path = URI.create(FOLDER + name).normalize().getPath();
    try (InputStream in = ConsoleFiles.class.getResourceAsStream(path)) {
      if (in == null) {
        throw new IllegalStateException("the jar has no " + path);
      }
      return in.readAllBytes();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  String version() {
    return version;
  }

  /** The page, which names the other files with their version. */
  File page() {
    return page;
  }

  /** The JavaScript client. */
  File client() {
    return client;
  }

  /** The OpenAPI description of the listener. */
  File description() {
    return description;
  }

  /** A file by its name; null if there is none. */
  @Nullable File find(String name) {
    return files.get(name);
  }
}
