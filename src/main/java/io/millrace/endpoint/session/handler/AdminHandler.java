package io.millrace.endpoint.session.handler;

import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.session.Request;
import io.millrace.endpoint.session.SessionLoop;
import io.vertx.core.Future;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.avro.specific.SpecificRecord;

/**
 * A handler that translates a request into one operation, and its result into the reply. It has
 * neither the session nor the frame; otherwise it is like a {@link MessageHandler}.
 */
interface AdminHandler<T extends SpecificRecord> {
  Call<?> translate(SessionLoop loop, T message, ClientAccess access);

  /** An operation, which starts only once the session has taken its request. */
  record Call<R>(Supplier<Future<R>> operation, Function<R, SpecificRecord> toReply) {
    /** Runs the operation and answers. A refusal that it throws ends the request too. */
    void answer(Request request) {
      request.answer(Future.succeededFuture().compose(begun -> operation.get()), toReply);
    }
  }
}
