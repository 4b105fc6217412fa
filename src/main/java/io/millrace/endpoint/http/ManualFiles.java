package io.millrace.endpoint.http;

import io.vertx.core.buffer.Buffer;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.lang.ref.WeakReference;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.zip.GZIPInputStream;
import org.jspecify.annotations.Nullable;

/**
 * The files of the manual, which the build has compressed into the jar. All downloads of a file
 * share one copy, and the node keeps none after them.
 *
 * <p>Threading: workers; one for all HTTP endpoints of the node.
 */
public final class ManualFiles {
  private static final String FOLDER = "/io/millrace/manual/";

  /** No part of a name begins with a dot, so none leaves the folder. */
  private static final Pattern NAME = Pattern.compile("(?!.*/\\.)(?!.*//)\\w[\\w./-]*");

  /** The end of a gzip file, which has the checksum and the length of its content. */
  private static final int TRAILER_BYTES = 8;

  private final Map<Form, Loaded> loaded = new HashMap<>();

  private record Form(String name, boolean isCompressed) {}

  private record Loaded(WeakReference<Buffer> content, String tag) {}

  /**
   * A file in one form.
   *
   * @param tag its ETag, the same for both forms
   */
  record File(Buffer content, String tag) {}

  static boolean has(String name) {
    return NAME.matcher(name).matches()
        && ManualFiles.class.getResource(FOLDER + name + ".gz") != null;
  }

  /** Returns null if the manual has no such file. */
  synchronized @Nullable File read(String name, boolean isCompressed) throws IOException {
    Form form = new Form(name, isCompressed);
    Loaded known = loaded.get(form);
    Buffer shared = known == null ? null : known.content().get();
    if (known != null && shared != null) {
      return new File(shared, known.tag());
    } else if (!has(name)) {
      return null;
    }
    byte[] stored;
    try (InputStream in = ManualFiles.class.getResourceAsStream(FOLDER + name + ".gz")) {
      stored = Objects.requireNonNull(in).readAllBytes();
    }
    String trailer = HexFormat.of().formatHex(stored, stored.length - TRAILER_BYTES, stored.length);
    File file =
        new File(Buffer.buffer(isCompressed ? stored : plain(stored)), "W/\"" + trailer + '"');
    loaded.values().removeIf(each -> each.content().refersTo(null));
    loaded.put(form, new Loaded(new WeakReference<>(file.content()), file.tag()));
    return file;
  }

  private static byte[] plain(byte[] stored) throws IOException {
    try (InputStream in = new GZIPInputStream(new ByteArrayInputStream(stored))) {
      return in.readAllBytes();
    }
  }
}
