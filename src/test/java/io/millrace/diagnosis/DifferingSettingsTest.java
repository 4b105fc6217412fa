package io.millrace.diagnosis;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.NodeId;
import io.millrace.model.image.BrokerEndpoint;
import io.millrace.model.image.BrokerImage;
import io.millrace.testing.TestImage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DifferingSettingsTest {
  /** The notes about nodes 1, 2 and so on, on the hosts n1, n2 and so on. */
  private static List<Problem> notes(List<Map<String, String>> settings) {
    List<BrokerImage> brokers = new ArrayList<>();
    Map<NodeId, Map<String, String>> given = new HashMap<>();
    for (int id = 1; id <= settings.size(); id++) {
      NodeId node = new NodeId(id);
      brokers.add(
          TestImage.broker(node, 1, false)
              .at(List.of(BrokerEndpoint.labelled("BUS", "n" + id, 7))));
      given.put(node, settings.get(id - 1));
    }
    return DifferingSettings.of(TestImage.of(1, "c", brokers, List.of()), given);
  }

  private static List<Problem> notes(String name, String... values) {
    return notes(
        Stream.of(values)
            .map(value -> value == null ? Map.<String, String>of() : Map.of(name, value))
            .toList());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "http.allowed.origins | https://secret.org | https://secret.org | | 3",
        "http.trusted.proxies | | 10.0.0.9 | 10.0.0.9 | 1",
        "remote.storage.url | s3://secret | s3://other | s3://secret | 2",
        "topic.defaults.flush.mode | ack | async | ack | 2",
        "topic.defaults.min.insync.replicas | 1 | | | 1",
        "topic.defaults.max.message.bytes | | | 2000000 | 3",
        "max.partitions | | | 500 | 3",
        "security.mode | enforce | enforce | report | 3",
        "http.allowed.hosts | n1,secret.org | n2,secret.org | n3 | 3",
        "http.allowed.hosts | a.org,secret.org | b.org | c.org,secret.org | 2"
      })
  void shouldNameTheNodeAndTheSettingButNoValue(
      String name, String first, String second, String third, int node) {
    assertThat(notes(name, first, second, third))
        .singleElement()
        .satisfies(
            note -> {
              assertThat(note.text())
                  .isEqualTo("Node %s differs from other nodes in %s.", node, name);
              assertThat(note.kind().level()).isEqualTo("note");
              assertThat(note.toString()).doesNotContain("secret");
            });
  }

  @Test
  void shouldNameTheNodesThatLackTheHostOfOne() {
    assertThat(notes("http.allowed.hosts", "n1,chat.org", "n2", "n3"))
        .extracting(Problem::id)
        .containsExactly("settings-differ:node 2", "settings-differ:node 3");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "http.allowed.hosts | n1,chat.org | Chat.org,n2:8080 | chat.org",
        "http.allowed.hosts | n1,a.org | n2,b.org | n3,c.org",
        "http.trusted.proxies | 10.0.0.8,10.0.0.9 | 10.0.0.9,10.0.0.8 | 10.0.0.8,10.0.0.9",
        "super.users | User:a;User:b | User:b; User:a | User:a;User:b",
        "security.mode | open | | open",
        "topic.defaults.retention.ms | 1000 | 2000 | 2000",
        "broker.rack | a | b | c",
        "setting.of.a.later.release | a | b |"
      })
  void shouldAcceptValuesThatMayDiffer(String name, String first, String second, String third) {
    assertThat(notes(name, first, second, third)).isEmpty();
  }

  @Test
  void shouldNotAskForProxiesOfANodeWithoutHttp() {
    assertThat(
            notes(List.of(Map.of("http.trusted.proxies", "10.0.0.9"), Map.of("http.port", "-1"))))
        .isEmpty();
  }
}
