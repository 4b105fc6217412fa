package io.millrace.client;

import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * Code that surrounds each send and each call of a handler, for tracing, timing or logging.
 *
 * <p>Threading: called on the thread that sends or handles, so from several threads at once.
 */
public interface ClientInterceptor {
  /**
   * Called once before a record is sent, also in a transaction or a conditional write. If it
   * throws, the send fails. Reading the record's buffers does not change what is sent.
   *
   * @param outcome completes as the send does, mostly on the producer's event loop, where nothing
   *     may block; it is cancelled if the condition of a write does not hold
   * @return the record to send, for instance with another header
   */
  default ProducerRecord onSend(ProducerRecord record, CompletionStage<RecordMetadata> outcome) {
    return record;
  }

  /**
   * Called in place of each attempt of a handler. The records count as handled if this returns, so
   * it must run the handler and pass its exception on.
   *
   * @param records one record, or a batch of one partition
   */
  default void onHandle(List<ConsumerRecord> records, HandlerCall handler) throws Exception {
    handler.run();
  }

  /** One call of the application's handler. */
  @FunctionalInterface
  interface HandlerCall {
    void run() throws Exception;
  }
}
