package io.millrace.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.protocol.stream.WireFormat;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.internal.http.WebSocketInternal;
import io.vertx.core.net.NetSocket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.avro.specific.SpecificRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Wires with unsent batches for a broker that has stopped reading. */
final class StalledWireIT {
  private final Vertx vertx = Vertx.vertx();
  private final CompletableFuture<String> closed = new CompletableFuture<>();
  private volatile boolean wasFull;

  @AfterEach
  void stop() {
    vertx.close().await();
  }

  @ParameterizedTest
  @CsvSource({
    "tcp, true, 600000",
    "websocket, true, 600000",
    "tcp, false, 200",
    "websocket, false, 200"
  })
  void shouldCloseWithoutTheBroker(String via, boolean aborts, String timeoutMs) {
    // given
    BrokerAddress broker = new BrokerAddress("127.0.0.1", listen(via));
    Wire.Opener opener =
        Wire.Opener.of(
            vertx, ClientSettings.of(Map.of("via", via, "request.timeout.ms", timeoutMs)));

    // when
    vertx.runOnContext(onLoop -> opener.open(broker, new FillAndClose(aborts)));

    // then
    assertThat(closed).succeedsWithin(Duration.ofSeconds(10));
    assertThat(wasFull).isTrue();
    opener.close();
  }

  private int listen(String via) {
    if (via.equals("tcp")) {
      return vertx
          .createNetServer()
          .connectHandler(NetSocket::pause)
          .listen(0, "127.0.0.1")
          .await()
          .actualPort();
    }
    return vertx
        .createHttpServer(
            new HttpServerOptions()
                .addWebSocketSubProtocol(WireFormat.AVRO.subProtocol())
                .setWebSocketClosingTimeout(0))
        .webSocketHandler(
            socket ->
                ((WebSocketInternal) socket)
                    .channelHandlerContext()
                    .channel()
                    .config()
                    .setAutoRead(false))
        .listen(0, "127.0.0.1")
        .await()
        .actualPort();
  }

  private final class FillAndClose implements Wire.Events {
    private final boolean aborts;

    FillAndClose(boolean aborts) {
      this.aborts = aborts;
    }

    @Override
    public void onOpen(Wire wire) {
      for (int request = 0; request < 400; request++) {
        wire.writeProduce(request, "t", 0, 0, 1, 1_000, ByteBuffer.allocate(60_000));
      }
      wire.flush();
      wasFull = !wire.isWritable();
      if (aborts) {
        wire.abort();
      } else {
        wire.close();
      }
    }

    @Override
    public void onMessage(SpecificRecord message) {}

    @Override
    public void onWritable() {}

    @Override
    public void onClosed(String reason) {
      closed.complete(reason);
    }
  }
}
