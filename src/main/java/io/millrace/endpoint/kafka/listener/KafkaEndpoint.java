package io.millrace.endpoint.kafka.listener;

import io.millrace.diagnosis.Readers;
import io.millrace.endpoint.FrameHandler;
import io.millrace.endpoint.FrameListener;
import io.millrace.endpoint.FrameSocket;
import io.millrace.endpoint.Listener;
import io.millrace.endpoint.kafka.ClientAddress;
import io.millrace.endpoint.kafka.KafkaLoop;
import io.millrace.endpoint.kafka.KafkaServices;
import io.millrace.model.config.KafkaListener;
import io.vertx.core.net.NetSocket;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A listener for Kafka clients on one event loop; all its instances on a node share one port.
 *
 * <p>Stopping: no more connections are accepted and no more requests taken, and each connection
 * closes when its requests are answered, or when {@code shutdown.timeout.ms} has passed.
 */
public final class KafkaEndpoint extends FrameListener {
  private static final int TICK_MS = 100;

  private final KafkaServices services;
  private final KafkaListener listener;
  private @Nullable KafkaLoop loop;
  private Readers.@Nullable Source readers;

  /**
   * Creates the endpoint. Reads the TLS files, so do not call it on an event loop.
   *
   * @throws io.millrace.model.StreamException INVALID_CONFIG or POLICY_VIOLATION if the settings do
   *     not allow to listen
   */
  public KafkaEndpoint(KafkaServices services, KafkaListener listener) {
    super(
        Listener.KAFKA,
        services.listener(),
        listener.socketSettings(services.listener().settings()));
    this.services = services;
    this.listener = listener;
  }

  @Override
  protected void open() {
    KafkaLoop opened = new KafkaLoop(services, listener, vertx::timer, ApiHandlers::of);
    Readers.Source source =
        partitions -> {
          CompletableFuture<List<Readers.Reading>> found = new CompletableFuture<>();
          context.runOnContext(now -> found.complete(opened.readers(partitions)));
          return found;
        };
    loop = opened;
    readers = source;
    services.readers().add(source);
  }

  private KafkaLoop loop() {
    return Objects.requireNonNull(loop, "the endpoint is not started");
  }

  @Override
  protected FrameHandler accept(FrameSocket socket, NetSocket connection, String peer) {
    return loop()
        .open(
            socket,
            peer,
            ClientAddress.of(connection),
            services.listener().logins().connected(connection.sslSession()));
  }

  @Override
  protected void tick() {
    loop().tick();
  }

  @Override
  protected int tickMs() {
    return TICK_MS;
  }

  @Override
  protected void endConnections() {
    if (readers != null) {
      services.readers().remove(readers);
    }
    loop().end();
  }

  @Override
  protected void release() {
    // Only now, because the connections use the clients of the bus until they are closed.
  }
}
