package io.millrace.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.model.StreamException;
import io.vertx.core.Vertx;
import io.vertx.junit5.VertxExtension;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(VertxExtension.class)
final class AsyncSchemaRegistryTest {
  @Test
  void shouldHoldNoRecordBackForASerdeThatWasNotMade(Vertx vertx) throws Exception {
    // given
    try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getByName("127.0.0.1"))) {
      String address = "127.0.0.1:" + silent.getLocalPort();
      AsyncSchemaRegistry registry =
          MillraceClient.create(
                  vertx, Map.of("bootstrap.servers", address, "request.timeout.ms", "100"))
              .schemaRegistry();
      ByteBuffer value = ByteBuffer.wrap(new byte[] {0, 0, 0, 0, 1, 14});
      var record = new ConsumerRecord("t", 0, 0, 0, null, value, List.of());

      // when
      assertThatThrownBy(() -> registry.values("t", Long.class).await())
          .isInstanceOf(StreamException.class);

      // then
      assertThat(registry.fetch(List.of(record)).succeeded()).isTrue();
    }
  }
}
