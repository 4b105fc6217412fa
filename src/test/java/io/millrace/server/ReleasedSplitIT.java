package io.millrace.server;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.toList;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.cli.TerminalRun;
import io.millrace.endpoint.Listener;
import io.millrace.model.config.BrokerSettings;
import io.millrace.testing.Released;
import io.millrace.testing.SettingPairs;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/** A topic that a released node has split twice keeps its records, their order and its group. */
class ReleasedSplitIT {
  private static final List<String> WITH_SPLITS = Released.sample(List.of("c41b5cb"));
  private static final String NEVER = Integer.toString(Integer.MAX_VALUE);

  @TempDir private Path data;

  @ParameterizedTest
  @FieldSource("WITH_SPLITS")
  void shouldKeepTheOrderOfEachKeyAndTheLagOfAGroup(String release) {
    // given: the sample gets older, and nothing in it may expire
    Released.unpack(release, "split/", data);
    Map<String, String> settings =
        SettingPairs.ofBroker(
            data, "offsets.retention.minutes", NEVER, "log.retention.check.interval.ms", NEVER);
    try (Server server = Server.open(BrokerSettings.of(settings))) {
      String address = "127.0.0.1:" + server.port(Listener.TCP);

      // when
      Map<String, List<Integer>> numbersByKey =
          TerminalRun.run("consume", "grown", "--format", "json", "-b", address)
              .lines()
              .map(JsonObject::new)
              .collect(
                  groupingBy(
                      record -> record.getString("key"),
                      mapping(record -> Integer.valueOf(record.getString("value")), toList())));
      List<JsonObject> partitions = partitionsOfGroup(address);

      // then
      assertThat(numbersByKey.values().stream().flatMap(List::stream).sorted())
          .isEqualTo(IntStream.rangeClosed(1, 3_000).boxed().toList());
      assertThat(numbersByKey.values()).allSatisfy(numbers -> assertThat(numbers).isSorted());
      assertThat(partitions).hasSize(4);
      assertThat(partitions.get(0).getLong("committed")).isEqualTo(400);
      assertThat(partitions.stream().mapToLong(each -> each.getLong("lag")).sum()).isEqualTo(2_600);
    }
  }

  private static List<JsonObject> partitionsOfGroup(String address) {
    String json = TerminalRun.run("group", "describe", "early", "--output", "json", "-b", address);
    return new JsonObject(json)
        .getJsonArray("partitions").stream().map(JsonObject.class::cast).toList();
  }
}
