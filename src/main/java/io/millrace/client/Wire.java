package io.millrace.client;

import io.millrace.client.ClientSettings.Via;
import io.millrace.model.config.SettingValues;
import io.vertx.core.Vertx;
import java.nio.ByteBuffer;
import org.apache.avro.specific.SpecificRecord;

/**
 * An open transport to a broker that carries whole messages both ways, in order and without loss
 * until it closes; what was sent shortly before it closes may or may not have arrived.
 *
 * <p>Threading: the loop of the {@link Opener}, calls and events alike.
 */
interface Wire {
  /** Writes a message and sends everything that was written. */
  void send(SpecificRecord message);

  /**
   * Writes a produce message; {@link #flush()} sends it. The batch's remaining bytes are copied
   * before this returns, and its position stays.
   */
  void writeProduce(
      long requestId,
      String topic,
      int partition,
      int partitionCount,
      int acks,
      int timeoutMs,
      ByteBuffer batch);

  /** Sends everything that was written. */
  void flush();

  /** False while the peer takes less than is written; {@link Events#onWritable()} ends that. */
  boolean isWritable();

  /**
   * Closes after what was written, or after {@code request.timeout.ms}; {@link Events#onClosed}
   * follows.
   */
  void close();

  /** Closes at once, and discards what is not sent yet. */
  default void abort() {
    close();
  }

  /** The events of a wire; those after the first {@link #onClosed} mean nothing. */
  interface Events {
    void onOpen(Wire wire);

    /** The message's {@code bytes} fields are views of heap memory that never changes. */
    void onMessage(SpecificRecord message);

    void onWritable();

    /**
     * It could not be opened, or is closed.
     *
     * @param reason for people
     */
    void onClosed(String reason);
  }

  /** Opens wires. */
  interface Opener {
    /** The opener for the transport that the setting {@code via} names. */
    static Opener of(Vertx vertx, SettingValues settings) {
      return settings.get(ClientSettings.VIA) == Via.WEBSOCKET
          ? new WebSocketWire.WebSocketOpener(vertx, settings)
          : new TcpWire.TcpOpener(vertx, settings);
    }

    /** Returns at once; {@link Events#onOpen} or {@link Events#onClosed} follows later. */
    void open(BrokerAddress address, Events events);

    /** Releases everything; open wires are closed. */
    void close();
  }
}
