package io.millrace.cli.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.client.GroupDetails;
import java.util.List;
import org.junit.jupiter.api.Test;

final class GroupSettingNotesTest {
  private static final String TIMEOUT = "consumer.session.timeout.ms";
  private static final String CLASSIC =
      "classic members use their own session.timeout.ms and heartbeat.interval.ms";

  private static List<String> notes(String groupType, String memberType, String... names) {
    var member = new GroupDetails.Member("m", null, "", "", memberType, 1, List.of(), List.of());
    return GroupSettingNotes.of(
        new GroupDetails("g", groupType, "Stable", 1, "", "", List.of(member)), List.of(names));
  }

  @Test
  void shouldSayNothingOfSettingsThatApply() {
    assertThat(notes("consumer", "consumer", TIMEOUT)).isEmpty();
    assertThat(notes("streams", "streams", "streams.num.standby.replicas")).isEmpty();
    assertThat(notes("share", "share", "share.order", "errors.deadletterqueue.topic.name"))
        .isEmpty();
  }

  @Test
  void shouldSayThatASettingIsOnlyStored() {
    String stored = " has no effect; it is only stored for Kafka's tools";
    assertThat(notes("consumer", "consumer", "consumer.assignment.interval.ms", TIMEOUT))
        .containsExactly("consumer.assignment.interval.ms" + stored);
    assertThat(notes("streams", "streams", "streams.num.warmup.replicas"))
        .containsExactly("streams.num.warmup.replicas" + stored);
    assertThat(notes("consumer", "consumer", "share.assignor.offload.enable"))
        .containsExactly("share.assignor.offload.enable" + stored);
  }

  @Test
  void shouldSayThatClassicMembersHaveTheirOwnTimeouts() {
    assertThat(notes("classic", "classic", TIMEOUT))
        .containsExactly(TIMEOUT + " has no effect while this is a classic group", CLASSIC);
    assertThat(notes("consumer", "classic", TIMEOUT)).containsExactly(CLASSIC);
  }
}
