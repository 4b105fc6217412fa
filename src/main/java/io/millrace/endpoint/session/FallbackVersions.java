package io.millrace.endpoint.session;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.schema.SubjectName;
import io.millrace.schema.SchemaImage;
import io.millrace.schema.SchemaMemoryException;
import io.millrace.schema.SchemaParser;
import io.millrace.schema.SchemaVersion;
import io.millrace.schema.format.InvalidSchemaException;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The earlier versions with which a value is encoded if it does not fit its subject's latest. A
 * worker compares them with the latest, once for each state of the subject.
 *
 * <p>Threading: thread-safe.
 */
final class FallbackVersions {
  private static final Logger LOG = LoggerFactory.getLogger(FallbackVersions.class);

  /** An invalid value is tried with each of them, on an event loop. */
  private static final int MAX_VERSIONS = 50;

  private static final int MAX_SUBJECTS = 10_000;

  private final SchemaParser parser;
  private final Function<Supplier<String>, Future<String>> workers;
  private final Map<String, Comparison> bySubject = new ConcurrentHashMap<>();

  /**
   * @param ids of the versions that are compared, the latest first
   * @param usable filled by the worker
   */
  private record Comparison(
      List<Integer> ids, List<Integer> usable, Future<?> done, AtomicBoolean hasWarned) {}

  FallbackVersions(SchemaParser parser, Function<Supplier<String>, Future<String>> workers) {
    this.parser = parser;
    this.workers = workers;
  }

  /**
   * Their ids, the newest first.
   *
   * @throws UnparsedSchemaException while they are compared
   * @throws StreamException THROTTLED if there was no memory for that
   */
  List<Integer> of(SchemaImage image, String subject) {
    List<SchemaVersion> recent = recent(image, subject);
    if (recent.size() < 2) {
      return List.of();
    }
    List<Integer> ids = recent.stream().map(SchemaVersion::id).toList();
    Comparison known = bySubject.get(subject);
    if (known == null || !known.ids().equals(ids)) {
      known = compare(image, recent, ids);
      if (bySubject.size() >= MAX_SUBJECTS) {
        bySubject.clear();
      }
      bySubject.put(subject, known);
    }
    if (!known.done().isComplete()) {
      throw new UnparsedSchemaException(known.done());
    } else if (known.done().failed()) {
      bySubject.remove(subject, known);
      throw StreamException.of(known.done().cause());
    }
    return known.usable();
  }

  /** The latest version, and then the undeleted ones before it that a value is tried with. */
  static List<SchemaVersion> recent(SchemaImage image, String subject) {
    List<SchemaVersion> live = image.liveVersions(subject);
    List<SchemaVersion> recent =
        new ArrayList<>(live.subList(Math.max(0, live.size() - 1 - MAX_VERSIONS), live.size()));
    Collections.reverse(recent);
    return recent;
  }

  private Comparison compare(SchemaImage image, List<SchemaVersion> recent, List<Integer> ids) {
    List<Integer> usable = new CopyOnWriteArrayList<>();
    Future<?> done =
        workers.apply(
            () -> {
              recent.stream()
                  .skip(1)
                  .filter(earlier -> isUsable(image, recent.get(0), earlier))
                  .forEach(earlier -> usable.add(earlier.id()));
              return "";
            });
    return new Comparison(ids, usable, done, new AtomicBoolean());
  }

  private boolean isUsable(SchemaImage image, SchemaVersion latest, SchemaVersion earlier) {
    try {
      return parser
          .parseStored(image, SubjectName.DEFAULT_CONTEXT, latest.content())
          .allowsFallbackTo(
              parser.parseStored(image, SubjectName.DEFAULT_CONTEXT, earlier.content()));
    } catch (InvalidSchemaException | SchemaMemoryException e) {
      if (e instanceof SchemaMemoryException full && full.isRetriable()) {
        throw new StreamException(ErrorCode.THROTTLED, String.valueOf(e.getMessage()), e);
      }
      LOG.debug("version {} of {} cannot be compared", earlier.version(), earlier.subject(), e);
      return false;
    }
  }

  /** Logs the first use since the subject has changed. */
  void onUsed(String subject, int id) {
    Comparison known = bySubject.get(subject);
    if (known != null && !known.hasWarned().getAndSet(true)) {
      LOG.warn(
          "a value does not fit the latest version of {}, and is written with the earlier schema {}",
          subject,
          id);
    }
  }
}
