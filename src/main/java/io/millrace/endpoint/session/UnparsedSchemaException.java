package io.millrace.endpoint.session;

import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.util.function.Supplier;

/**
 * Thrown where records need a schema that a worker is still parsing. The records are left as they
 * are, and are read or written again once it is parsed.
 */
public final class UnparsedSchemaException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final transient Future<?> parsed;

  UnparsedSchemaException(Future<?> parsed) {
    super("a schema is being parsed", null, false, false);
    this.parsed = parsed;
  }

  /**
   * Runs an action on this event loop once the schema is parsed or has turned out to be invalid.
   */
  public void whenParsed(Runnable action) {
    Context context = Vertx.currentContext();
    parsed.onComplete(
        done -> {
          if (context == null) {
            action.run();
          } else {
            context.runOnContext(now -> action.run());
          }
        });
  }

  /** Does the work, and again whenever a schema that it waited for is parsed. */
  public static <T> Future<T> onceParsed(Supplier<T> work) {
    try {
      return Future.succeededFuture(work.get());
    } catch (UnparsedSchemaException e) {
      Promise<Void> parsed = Promise.promise();
      e.whenParsed(parsed::complete);
      return parsed.future().compose(now -> onceParsed(work));
    } catch (RuntimeException e) {
      return Future.failedFuture(e);
    }
  }
}
