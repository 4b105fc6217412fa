package io.millrace.bus;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.bus.request.Addresses;
import io.millrace.bus.request.ReplyBatch;
import io.vertx.core.Vertx;
import io.vertx.junit5.VertxExtension;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(VertxExtension.class)
class TypedBusIT {
  @Test
  void shouldRefuseASecondConsumerOfAnAddress(Vertx vertx) {
    // given
    TypedBus bus = new TypedBus(vertx);
    TypedBus.Registration first = bus.consume(Addresses.shard(0), request -> {});

    // when // then
    assertThatThrownBy(() -> bus.consume(Addresses.shard(0), request -> {}))
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining("shard.0.requests");

    // when
    first.close();

    // then
    bus.consume(Addresses.shard(0), request -> {});
    assertThat(bus.consumedAddresses()).containsExactly("shard.0.requests");
  }

  @Test
  void shouldSayWhenNobodyIsThere(Vertx vertx) {
    // when // then
    assertThat(new TypedBus(vertx).sender(Addresses.loop(3)).send(new ReplyBatch(List.of())))
        .isFalse();
  }
}
