package io.millrace.endpoint.session.read;

import io.millrace.protocol.stream.message.Throttle;
import java.util.function.BooleanSupplier;

/**
 * The hint for a client that has subscribed without credit. It uses throttle, which every client
 * knows and may ignore: an error would end its stream.
 */
final class CreditHint {
  /** A client may grant its first credit after subscribed, so the hint waits for that. */
  private static final long CREDIT_HINT_MS = 2_000;

  private CreditHint() {}

  static void sendUnless(BooleanSupplier hadCredit, RecordStream stream) {
    Runnable hint =
        () -> {
          if (!hadCredit.getAsBoolean() && stream.isOpen()) {
            stream
                .session()
                .send(
                    new Throttle(
                        0,
                        "stream "
                            + stream.id()
                            + " gets no records until it has credit: set both creditRecords and"
                            + " creditBytes in subscribe, or send credit"));
          }
        };
    stream.session().loop().after(CREDIT_HINT_MS, hint);
  }
}
