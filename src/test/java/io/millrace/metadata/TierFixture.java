package io.millrace.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.ErrorCode;
import io.millrace.model.NodeId;
import io.millrace.model.TopicName;
import io.millrace.model.control.TierChange;
import io.millrace.model.control.TierCommit;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.TierPointer;
import io.millrace.model.image.TopicImage;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A controller with one broker that owns an object store, and the commits of its leaders. */
final class TierFixture {
  static final TopicName FLIGHTS = new TopicName("flights");
  static final String ENABLE = "remote.storage.enable";

  final RulesFixture rules;
  final Controller controller;

  TierFixture(String brokerSettings) {
    rules = new RulesFixture(settings(brokerSettings));
    controller = rules.controller;
    rules.brokers(new NodeId(1));
  }

  /** Parses pairs such as {@code a=1 b=}. */
  static Map<String, String> settings(String pairs) {
    return Stream.of(pairs.split(" "))
        .filter(pair -> !pair.isEmpty())
        .map(pair -> pair.split("=", -1))
        .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1]));
  }

  static String refusal(Decision<?> decision) {
    assertThat(decision).isInstanceOf(Decision.Refused.class);
    return ((Decision.Refused<?>) decision).sentence();
  }

  static TierPointer next(TierPointer now, long startOffset, long endOffset) {
    long round = now.round() + 1;
    return new TierPointer(now.folder(), round, "m" + round, startOffset, endOffset, 0, 100);
  }

  ClusterImage image() {
    return rules.state().cluster();
  }

  int change(TierChange change) {
    return rules.take(controller.changeTier(change));
  }

  Decision<TopicImage> create(String settings) {
    return controller.createTopic(FLIGHTS, 2, 1, settings(settings), false);
  }

  Decision<TopicImage> alter(String settings) {
    return controller.alterTopic(FLIGHTS, settings(settings));
  }

  TopicImage topic() {
    return image().topic(FLIGHTS).orElseThrow();
  }

  /** Claims the store, and creates the topic with a pointer for its first partition. */
  TierPointer tier(String settings) {
    change(new TierChange.SetOwner(3));
    rules.take(create(settings));
    assertThat(commit(TierPointer.request(5))).isEqualTo(ErrorCode.NONE);
    return pointer();
  }

  TierPointer pointer() {
    return image().tier(topic().partitionId(0)).orElseThrow();
  }

  ErrorCode commit(TierPointer next) {
    return commit(topic().partitions().get(0).leaderEpoch(), next);
  }

  ErrorCode commit(int leaderEpoch, TierPointer next) {
    TierCommit commit = new TierCommit(topic().partitionId(0), leaderEpoch, next);
    return rules.take(controller.commitTier(List.of(commit))).get(0).error();
  }
}
