package io.millrace.cli.common;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.client.ClusterDetails.NodeDetails;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BrokerRegistryTest {
  private static final List<NodeDetails> NODES =
      List.of(
          node(false, "a:7071", "a:8081"),
          node(false, "b:7072", "b:8082"),
          node(true, "c:7073", "c:8083"));

  private static NodeDetails node(boolean fenced, String tcp, String http) {
    return new NodeDetails(1, fenced, false, "", Map.of("tcp", tcp, "http", http), 0, 0, 0);
  }

  @ParameterizedTest
  @CsvSource({
    "b:7072, false, http://b:8082/registry",
    "alias:7072, false, http://alias:8082/registry",
    "'c:7073,a:7071', false, http://a:8081/registry",
    "b:7072, true, https://b:8082/registry",
    "[::1]:7072, true, http://[::1]:8082/registry"
  })
  void shouldBeOnTheNodeThatTheCommandTalksTo(String servers, String tls, String url) {
    assertThat(BrokerRegistry.url(Map.of("bootstrap.servers", servers, "tls.enabled", tls), NODES))
        .isEqualTo(url);
  }

  @Test
  void shouldBeAtTheUsualPortOfASingleNode() {
    assertThat(BrokerRegistry.url(Map.of("bootstrap.servers", "other:7070"), List.of()))
        .isEqualTo("http://other:8080/registry");
    assertThat(BrokerRegistry.url(Map.of(), List.of())).isEqualTo("http://127.0.0.1:8080/registry");
  }
}
