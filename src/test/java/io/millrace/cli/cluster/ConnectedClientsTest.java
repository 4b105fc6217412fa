package io.millrace.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.client.ClientCount;
import io.vertx.core.json.JsonObject;
import java.util.List;
import org.junit.jupiter.api.Test;

class ConnectedClientsTest {
  @Test
  void shouldSayHowManyClientsCannotFollow() {
    // given
    ConnectedClients clients =
        new ConnectedClients(List.of(new ClientCount(1, 20, 17), new ClientCount(2, 0, 0)));

    // when // then
    assertThat(clients.summary(List.of(1, 2, 3)))
        .contains("clients: 20 on node 1, 0 on node 2, unknown on node 3");
    assertThat(clients.beforeStop(1).orElseThrow())
        .startsWith("clients connected: 20, of which 3 cannot follow");
    assertThat(clients.beforeStop(2)).isEmpty();
    assertThat(clients.addTo(JsonObject.of("nodeId", 3)).fieldNames()).containsExactly("nodeId");
  }
}
