package io.millrace.client;

import io.millrace.model.config.Setting;
import io.millrace.testing.Released;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Programs that were written for the released client compile and run with today's. */
class ReleasedClientTest {
  @Test
  void shouldHaveEveryReleasedMember() {
    // given
    Set<String> types =
        Released.lines("client-api.txt").stream()
            .map(line -> line.substring(0, line.indexOf(':')))
            .collect(Collectors.toSet());

    // when
    Set<String> today = ClientApi.of(types);

    // then
    Released.assertKept("client-api.txt", today);
  }

  @Test
  void shouldHaveEveryReleasedSetting() {
    // given
    Map<String, List<Setting<?>>> settings =
        Map.of(
            "client",
            ClientSettings.all(),
            "producer",
            ProducerSettings.all(),
            "consumer",
            ConsumerSettings.all(),
            "worker",
            QueueWorkerSettings.all());

    // when
    List<String> today =
        settings.entrySet().stream()
            .flatMap(of -> of.getValue().stream().map(each -> of.getKey() + " " + each.name()))
            .toList();

    // then
    Released.assertKept("client-settings.txt", today);
  }
}
