package io.millrace.verticle.diagnosis;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.bus.client.GroupClient;
import io.millrace.bus.client.MetadataClient;
import io.millrace.bus.client.PartitionClient;
import io.millrace.bus.client.TestClients;
import io.millrace.bus.request.FetchReply;
import io.millrace.bus.request.OffsetsReply;
import io.millrace.diagnosis.GroupLag;
import io.millrace.diagnosis.GroupStatus;
import io.millrace.model.ErrorCode;
import io.millrace.model.InternalTopics;
import io.millrace.model.NodeId;
import io.millrace.model.OffsetResult;
import io.millrace.model.TimeSource;
import io.millrace.model.TopicId;
import io.millrace.model.TopicName;
import io.millrace.model.TopicPartition;
import io.millrace.model.config.BrokerSettings;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.group.FirstRecord;
import io.millrace.model.group.GroupError;
import io.millrace.model.group.GroupReply;
import io.millrace.model.group.GroupReply.CommittedOffset;
import io.millrace.model.group.GroupReply.Described;
import io.millrace.model.group.GroupReply.Listed;
import io.millrace.model.group.GroupReply.OffsetsFetched;
import io.millrace.model.group.GroupRequest;
import io.millrace.model.group.GroupState;
import io.millrace.model.group.GroupType;
import io.millrace.model.group.PartitionProgress;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.image.TopicImage;
import io.millrace.record.ReadResult;
import io.millrace.testing.TestImage;
import io.millrace.verticle.diagnosis.GroupExaminer.Examined;
import io.millrace.verticle.diagnosis.GroupExaminer.Lags;
import io.vertx.core.Future;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class GroupExaminerTest {
  private static final NodeId SELF = new NodeId(1);
  private static final TopicName TOPIC = new TopicName("t");
  private static final int GROUPS = 500;
  private static final int LIVE_GROUP = 400;
  private static final long NANOS_PER_GROUP = 1_000_000;
  private static final long TIME_FOR_A_FIFTH = GROUPS / 5 * NANOS_PER_GROUP;

  private final ClusterImage image =
      TestImage.of(1, "c", List.of(), List.of(topic(1, TOPIC), topic(2, InternalTopics.OFFSETS)));
  private long nowNanos;
  private long clockReads;
  private OffsetResult end = new OffsetResult(ErrorCode.NONE, "", 100, -1, 1, 0, 100);
  private final TimeSource time =
      new TimeSource() {
        @Override
        public long wallClockMs() {
          return nowNanos / 1_000_000 + ++clockReads;
        }

        @Override
        public long monotonicNanos() {
          return nowNanos;
        }
      };

  private static TopicImage topic(int id, TopicName name) {
    PartitionImage partition =
        new PartitionImage(0, Optional.of(SELF), 1, 1, List.of(SELF), List.of(SELF));
    return new TopicImage(
        new TopicId(7, id), name, List.of(partition), TopicSettings.of(Map.of()), false);
  }

  private static <T> T fake(Class<T> type, BiFunction<String, Object[], Object> answers) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (self, method, arguments) -> answers.apply(method.getName(), arguments)));
  }

  /** Each group is at offset 40. */
  private Object ofCoordinator(String method, Object[] arguments) {
    if (method.equals("list")) {
      return Future.succeededFuture(
          IntStream.range(0, GROUPS)
              .mapToObj(
                  number ->
                      new Listed(
                          "g" + number,
                          "",
                          number == LIVE_GROUP ? GroupState.STABLE : GroupState.EMPTY,
                          GroupType.CLASSIC))
              .toList());
    }
    GroupReply reply =
        arguments[0] instanceof GroupRequest.Describe group
            ? new Described(
                GroupError.NONE,
                group.groupId(),
                GroupType.CLASSIC,
                GroupState.EMPTY,
                0,
                0,
                "",
                "",
                "",
                List.of())
            : new OffsetsFetched(
                GroupError.NONE,
                List.of(
                    new CommittedOffset(new TopicPartition(TOPIC, 0), 40, 1, "", GroupError.NONE)));
    return fake(GroupClient.Asked.class, (any, none) -> Future.succeededFuture(reply));
  }

  @SuppressWarnings("unchecked") // as PartitionClient.fetch declares it
  private Object ofPartitions(String method, Object[] arguments) {
    if (method.equals("offsets")) {
      nowNanos += NANOS_PER_GROUP;
      return Future.succeededFuture(new OffsetsReply(List.of(end)));
    }
    ((Consumer<FetchReply>) arguments[1])
        .accept(new FetchReply(List.of(ReadResult.failed(ErrorCode.REQUEST_TIMED_OUT, ""))));
    return null;
  }

  private GroupExaminer examinerOn(NodeId node) {
    return new GroupExaminer(
        new DiagnosisEnvironment(
            null,
            node,
            BrokerSettings.of(Map.of()),
            TestClients.of(
                fake(MetadataClient.class, (method, none) -> image),
                fake(PartitionClient.class, this::ofPartitions),
                fake(GroupClient.class, this::ofCoordinator)),
            null,
            null,
            null,
            null,
            null,
            null,
            null,
            null,
            null,
            List.of(),
            null,
            null,
            time));
  }

  @Test
  void shouldSayThatItLeftGroupsOutAndStillReachTheOneAskedFor() {
    // given
    GroupExaminer examiner = examinerOn(SELF);

    // when
    Examined all = examiner.examineAll(TIME_FOR_A_FIFTH).result();
    Examined last = examiner.examineOne("g499", nowNanos + TIME_FOR_A_FIFTH).result();

    // then
    assertThat(all.statuses()).hasSize(GROUPS / 5);
    assertThat(all.omission()).isPresent();
    assertThat(last.omission()).isEmpty();
    assertThat(last.statuses().get(0).unreadRecords("t")).isEqualTo(60);
    assertThat(examiner.examineAll(Long.MAX_VALUE / 2).result().omission()).isEmpty();
  }

  @Test
  void shouldRememberSinceWhenAGroupStandsStillAcrossRoundsThatMissIt() {
    // given
    GroupExaminer examiner = examinerOn(SELF);
    Examined first = examiner.examineOne("g499", TIME_FOR_A_FIFTH).result();

    // when
    examiner.examineAll(nowNanos + TIME_FOR_A_FIFTH);
    examiner.examineAll(nowNanos + TIME_FOR_A_FIFTH);
    Examined again = examiner.examineOne("g499", nowNanos + TIME_FOR_A_FIFTH).result();

    // then
    assertThat(first.statuses().get(0).unread().get(0).unmovedMs()).isZero();
    assertThat(again.statuses().get(0).unread().get(0).unmovedMs()).isGreaterThan(200);
  }

  @Test
  void shouldNotCountTheTimeWithNothingToReadAsAStandstill() {
    // given
    BacklogTimes times = new BacklogTimes();
    PartitionProgress beforeMarker =
        new PartitionProgress(
            new TopicPartition(TOPIC, 0),
            topic(1, TOPIC).partitionId(0),
            "",
            99,
            end,
            new FirstRecord(100, FirstRecord.UNKNOWN_MS));
    times.remember("g", List.of(beforeMarker), each -> false, 1_000);

    // when
    times.remember("g", List.of(beforeMarker), each -> true, 60_000);

    // then
    assertThat(times.standstillMs("g", beforeMarker, 61_000)).isEqualTo(1_000);
    assertThat(times.recall("g", beforeMarker.with(FirstRecord.UNKNOWN))).isEqualTo(beforeMarker);
  }

  @Test
  void shouldCountAllRecordsForAGroupThatReadsPastAnOpenTransaction() {
    // given
    end = new OffsetResult(ErrorCode.NONE, "", 30, -1, 1, 0, 100);

    // when
    GroupStatus status =
        examinerOn(SELF).examineOne("g1", TIME_FOR_A_FIFTH).result().statuses().get(0);

    // then
    assertThat(status.unreadRecords()).isEqualTo(60);
    assertThat(status.behindTransaction()).isZero();
  }

  @Test
  void shouldNotTakeAPartitionThatDoesNotAnswerForOneWithoutLag() {
    // given
    end = OffsetResult.failed(ErrorCode.LEADER_NOT_AVAILABLE, "");

    // when
    Examined examined = examinerOn(SELF).examineOne("g1", TIME_FOR_A_FIFTH).result();

    // then
    assertThat(examined.statuses()).isEmpty();
    assertThat(examined.omission().orElseThrow()).contains("LEADER_NOT_AVAILABLE");
  }

  @Test
  void shouldReachAGroupWithMembersBehindManyEmptyOnes() {
    // when
    Lags some = examinerOn(SELF).findLags(TIME_FOR_A_FIFTH).result();

    // then
    assertThat(some.known()).extracting(GroupLag::groupId).contains("g" + LIVE_GROUP);
  }

  @Test
  void shouldCountTheGroupsWhoseLagItDoesNotKnow() {
    // when
    Lags some = examinerOn(SELF).findLags(TIME_FOR_A_FIFTH).result();
    end = OffsetResult.failed(ErrorCode.LEADER_NOT_AVAILABLE, "");
    Lags none = examinerOn(SELF).findLags(Long.MAX_VALUE / 2).result();

    // then
    assertThat(some.known())
        .hasSize(GROUPS / 5)
        .contains(new GroupLag("g0", "t", 60, OptionalLong.empty(), 0));
    assertThat(some.unknownGroups()).isEqualTo(GROUPS - GROUPS / 5);
    assertThat(none).isEqualTo(new Lags(List.of(), GROUPS));
  }

  @Test
  void shouldLeaveAGroupToItsCoordinator() {
    // when // then
    assertThat(examinerOn(new NodeId(2)).examineOne("g1", TIME_FOR_A_FIFTH).result())
        .isEqualTo(Examined.NONE);
  }
}
