package io.millrace.endpoint.schema;

import io.millrace.model.schema.SchemaContent;
import io.millrace.model.schema.SchemaError;
import io.millrace.model.schema.SchemaException;
import io.millrace.schema.SchemaImage;
import io.millrace.schema.format.InvalidSchemaException;
import io.millrace.schema.format.ParsedSchema;
import io.vertx.core.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The reads of the registry, from this node's image. What is there is answered at once; before a
 * client is told that something is missing, the image has all that was committed until then.
 *
 * <p>Threading: one event loop.
 */
final class RegistryReads {
  private static final long CATCH_UP_MS = 5_000;

  private final SchemaServices services;

  RegistryReads(SchemaServices services) {
    this.services = services;
  }

  /** How a request wants to see schemas. */
  SchemaView view(RegistryCall call) {
    return view(call, call.format());
  }

  SchemaView view(RegistryCall call, String format) {
    return new SchemaView(
        call, format, (context, content) -> formatted(call, format, context, content));
  }

  private String formatted(
      RegistryCall call, String format, String context, SchemaContent content) {
    try {
      ParsedSchema schema = services.parser().parseStored(image(), context, content);
      if (format.equals(SchemaView.RESOLVED)) {
        return schema.resolvedText();
      }
      return call.isFromJavaScript()
          ? schema.serializedTextForEntriesSkipped()
          : schema.serializedText();
    } catch (InvalidSchemaException e) {
      throw new SchemaException(SchemaError.INVALID_SCHEMA, String.valueOf(e.getMessage()));
    }
  }

  /** The present image, which may lack what was committed just now. */
  SchemaImage image() {
    return services.latest().get();
  }

  /**
   * An image with all that is committed now; fails with NO_LEADER if nobody can say how much that
   * is.
   */
  Future<SchemaImage> newest() {
    return Future.fromCompletionStage(
            services.latest().newest().orTimeout(CATCH_UP_MS, TimeUnit.MILLISECONDS),
            services.vertx().getOrCreateContext())
        .recover(
            failure ->
                Future.failedFuture(
                    new SchemaException(
                        SchemaError.NO_LEADER,
                        "the leader of _schemas does not answer; retry shortly")));
  }

  /** Looks something up; a lookup that finds nothing throws a {@link SchemaException}. */
  <T> Future<T> find(Function<SchemaImage, T> lookup) {
    T found = tried(lookup);
    return found == null ? newest().map(lookup) : Future.succeededFuture(found);
  }

  /** The same for a lookup that goes on elsewhere. */
  <T> Future<T> findLater(Function<SchemaImage, Future<T>> lookup) {
    return Future.succeededFuture(image())
        .compose(lookup)
        .recover(
            failure ->
                failure instanceof SchemaException
                    ? newest().compose(lookup)
                    : Future.failedFuture(failure));
  }

  private <T> @Nullable T tried(Function<SchemaImage, T> lookup) {
    try {
      return lookup.apply(image());
    } catch (SchemaException e) {
      return null;
    }
  }

  /** Lists something: while there is no leader from the present image, if that was ever whole. */
  <T> Future<T> list(Function<SchemaImage, T> lookup) {
    return newest()
        .recover(
            failure ->
                services.latest().isLoaded()
                    ? Future.succeededFuture(image())
                    : Future.failedFuture(failure))
        .map(lookup);
  }
}
