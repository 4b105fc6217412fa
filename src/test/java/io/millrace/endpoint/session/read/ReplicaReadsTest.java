package io.millrace.endpoint.session.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.endpoint.session.FakeBroker;
import io.millrace.endpoint.session.FakeTransport;
import io.millrace.endpoint.session.SessionFixture;
import io.millrace.endpoint.session.UrlOptions;
import io.millrace.filter.Query;
import io.millrace.model.image.TopicImage;
import io.millrace.protocol.stream.WireFormat;
import io.millrace.testing.Http;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Streams on a node that follows. Its replica has other values, which shows who has served. */
final class ReplicaReadsTest {
  @AutoClose private final SessionFixture fixture = SessionFixture.greeted(WireFormat.JSON);
  private final FakeBroker broker = fixture.broker;
  private final FakeBroker follower = new FakeBroker();
  private final TopicImage copy = follower.topic("t", 1);
  private TopicImage topic;

  @Test
  void shouldReadTheReplicaButCatchUpWithTheLeader() {
    // given
    fill(Map.of(), 2);

    // when
    FakeTransport reader = read(null);
    replicate(2);
    replicate(3);
    broker.append(topic, 0, "leader3");

    // then
    assertThat(seen(reader)).containsExactly("own0", "own1", "leader2", "caughtUp", "leader3");
    replicate(4);
    broker.append(topic, 0, "leader4");
    assertThat(seen(reader)).containsExactly("own4");
  }

  @Test
  void shouldTellAFilteredStreamOnlyAtTheLeadersEnd() {
    // given
    fill(Map.of(), 2);

    // when
    FakeTransport reader = read(Query.of("key IS NULL", null));
    List<String> early = seen(reader);
    replicate(2);
    broker.append(topic, 0, "leader3");

    // then
    assertThat(early).containsExactly("own0", "own1");
    assertThat(seen(reader)).containsExactly("own2", "caughtUp");
  }

  @ParameterizedTest
  @ValueSource(strings = {"compacted", "deleted"})
  void shouldReportNoGapThatOnlyTheReplicaHas(String first) {
    // given
    fill(Map.of(), 3);
    broker.replica.batches.remove(0);
    broker.replica.start = first.equals("deleted") ? 1 : 0;

    // when // then
    assertThat(seen(read(null))).containsExactly("leader0", "leader1", "leader2", "caughtUp");
  }

  @ParameterizedTest
  @ValueSource(strings = {"erasable", "out of sync", "no lease", "another epoch"})
  void shouldReadOnlyTheLeader(String reason) {
    // given
    fill(Map.of("erasure.enable", "" + reason.equals("erasable")), 3);
    broker.follow(!reason.equals("out of sync"));
    fixture.hasLease = !reason.equals("no lease");
    broker.replica.leaderEpoch -= reason.equals("another epoch") ? 1 : 0;

    // when
    FakeTransport reader = read(null);
    replicate(3);
    broker.append(topic, 0, "leader3");

    // then
    assertThat(seen(reader))
        .containsExactly("leader0", "leader1", "leader2", "caughtUp", "leader3");
  }

  /** Gives the leader three records, and the replica so many. */
  private void fill(Map<String, String> settings, int replicated) {
    topic = broker.topic("t", 1, settings);
    broker.follow(true);
    IntStream.range(0, 3).forEach(i -> broker.append(topic, 0, "leader" + i));
    IntStream.range(0, replicated).forEach(this::replicate);
  }

  private void replicate(int offset) {
    follower.append(copy, 0, "own" + offset);
    broker.replica.append(follower.log(copy, 0).batches.get(offset));
  }

  private FakeTransport read(Query query) {
    return fixture.byUrl("earliest", query, new UrlOptions(8_192, UrlOptions.Tokens.PERIODIC))
        .transport;
  }

  private List<String> seen(FakeTransport reader) {
    fixture.tasks.runAll();
    return reader.takeText().stream()
        .map(JsonObject::new)
        .flatMap(
            message ->
                message.containsKey("records")
                    ? Http.objects(message, "records").stream()
                        .map(record -> record.getString("value"))
                    : Stream.of(message.getString("type")))
        .filter(word -> !word.equals("subscribed"))
        .toList();
  }
}
