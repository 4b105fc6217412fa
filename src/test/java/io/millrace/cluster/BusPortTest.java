package io.millrace.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.eventbus.EventBusOptions;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetServer;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class BusPortTest {
  private final List<Class<?>> updated = new ArrayList<>();

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void shouldChangeOutgoingConnectionsOnlyIfTheServerTakesTheFiles(boolean isTaken) {
    // given
    Promise<Boolean> verdict = Promise.promise();
    Future<?> update =
        BusPort.update(
            answering(NetServer.class, verdict.future()),
            answering(NetClient.class, Future.succeededFuture(true)),
            new EventBusOptions().setSsl(true));

    // when
    verdict.complete(true, isTaken ? null : new IllegalStateException("refused"));

    // then
    assertThat(update.succeeded()).isEqualTo(isTaken);
    assertThat(updated.contains(NetClient.class)).isEqualTo(isTaken);
  }

  private <T> T answering(Class<T> type, Future<Boolean> answer) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (self, method, arguments) -> {
              updated.add(type);
              return answer;
            }));
  }
}
