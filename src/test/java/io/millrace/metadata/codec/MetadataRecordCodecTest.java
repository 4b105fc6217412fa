package io.millrace.metadata.codec;

import static io.millrace.model.quota.QuotaKey.CONNECTION_CREATION_RATE;
import static io.millrace.model.quota.QuotaKey.REQUEST_PERCENTAGE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.metadata.BalanceIntent;
import io.millrace.metadata.MetadataRecord;
import io.millrace.metadata.MetadataState;
import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import io.millrace.model.TopicId;
import io.millrace.model.TopicName;
import io.millrace.model.access.ClusterKey;
import io.millrace.model.access.KeyPurpose;
import io.millrace.model.access.ScramMechanism;
import io.millrace.model.access.User;
import io.millrace.model.group.OpaqueBytes;
import io.millrace.model.image.BrokerEndpoint;
import io.millrace.model.image.BrokerImage;
import io.millrace.model.image.BrokerListener;
import io.millrace.model.image.Disconnects.Disconnect;
import io.millrace.model.image.NodeRetention;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.image.ProcessIncarnation;
import io.millrace.model.image.TierOwner;
import io.millrace.model.image.TierPointer;
import io.millrace.model.image.TopicSplits;
import io.millrace.model.quota.Quota;
import io.millrace.model.quota.QuotaEntity;
import io.millrace.testing.TestAccess;
import io.millrace.testing.TestImage;
import io.millrace.testing.TestLinks;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.avro.Schema;
import org.apache.avro.SchemaNormalization;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class MetadataRecordCodecTest {
  private static final NodeId NODE = new NodeId(3);
  private static final TopicId TOPIC = new TopicId(-5, 77);

  private static final PartitionImage MOVING =
      new PartitionImage(
          7,
          Optional.of(NODE),
          1,
          2,
          List.of(NODE, new NodeId(1), new NodeId(2)),
          List.of(NODE),
          List.of(new NodeId(1)),
          List.of(new NodeId(2)),
          List.of(),
          true,
          List.of(new NodeId(2)));

  private final MetadataRecordCodec codec = new MetadataRecordCodec();

  static Stream<MetadataRecord> records() {
    return Stream.concat(ofBrokers(), ofTopicsAndAccess());
  }

  private static Stream<MetadataRecord> ofBrokers() {
    return Stream.of(
        new MetadataRecord.ClusterFounded("cluster", 1),
        new MetadataRecord.ControllerElected(NODE),
        new MetadataRecord.BrokerRegistered(TestImage.broker(NODE, 12, true)),
        new MetadataRecord.BrokerRegistered(
            new BrokerImage(
                NODE,
                "disk",
                13,
                false,
                true,
                Optional.of("rack"),
                List.of(
                    new BrokerEndpoint(BrokerListener.KAFKA, "broker", 9092),
                    new BrokerEndpoint(BrokerListener.BUS, "10.0.0.1", 7801)),
                2,
                new ProcessIncarnation(1L << 40, "life"))),
        new MetadataRecord.BrokerChanged(NODE, 12, false, true),
        new MetadataRecord.VotersChanged(List.of(NODE, new NodeId(1)), List.of(new NodeId(4))),
        new MetadataRecord.MetadataVersionRaised(2),
        new MetadataRecord.BrokerSettingsChanged(Optional.empty(), Map.of("num.partitions", "3")),
        new MetadataRecord.BrokerSettingsChanged(Optional.of(NODE), Map.of("max.connections", "")),
        new MetadataRecord.LinkChanged(TestLinks.LINK),
        new MetadataRecord.EpochsSkipped(1_000),
        new MetadataRecord.DeletedEpochsNoted(71),
        new MetadataRecord.BalanceIntentChanged(
            new BalanceIntent(false, List.of(new NodeId(4)), true)),
        new MetadataRecord.LinkDeleted("east"),
        new MetadataRecord.LinkFileBound("east.properties", List.of("east:9092")),
        new MetadataRecord.TierCommitted(
            new PartitionId(new TopicId(1, 2), 3), new TierPointer("f", 4, "m", 5, 6, 7, 8)),
        new MetadataRecord.TierRemoved(new TopicId(1, 2)),
        new MetadataRecord.TierOwnerChanged(
            new TierOwner(2, "catalog", true, "id", true, 7, true), 9),
        new MetadataRecord.TierFoldersChanged(List.of("a", "b"), List.of("c")),
        new MetadataRecord.MirrorChanged(new TopicId(1, 2), TestLinks.MIRROR),
        new MetadataRecord.MirrorChanged(new TopicId(1, 2), TestLinks.PROMOTED),
        new MetadataRecord.RetentionDeclared(
            NODE, new NodeRetention(Map.of("offsets.retention.minutes", "5"), true)));
  }

  private static Stream<MetadataRecord> ofTopicsAndAccess() {
    PartitionImage led =
        new PartitionImage(0, Optional.of(NODE), 4, 9, List.of(NODE, new NodeId(1)), List.of(NODE));
    PartitionImage leaderless =
        new PartitionImage(
            1,
            Optional.empty(),
            4,
            9,
            List.of(NODE),
            List.of(),
            List.of(),
            List.of(),
            List.of(NODE),
            false,
            List.of(),
            List.of(NODE),
            3,
            1L << 40,
            Optional.of(NODE));
    return Stream.of(
        new MetadataRecord.TopicCreated(
            TOPIC, new TopicName("t"), List.of(led, leaderless), Map.of("retention.ms", "1"), true),
        new MetadataRecord.TopicDeleted(TOPIC),
        new MetadataRecord.BrokerForgotten(NODE),
        new MetadataRecord.DeletedTopicsListed(List.of(TOPIC, new TopicId(1, 2))),
        new MetadataRecord.TopicReplicationChanged(TOPIC, 3, false, true),
        new MetadataRecord.TopicSettingsChanged(TOPIC, Map.of("retention.ms", "")),
        new MetadataRecord.GroupSettingsChanged(
            "group", Map.of("consumer.session.timeout.ms", "50000")),
        new MetadataRecord.UserStored(
            new User("ann", true, List.of(TestAccess.verifier(ScramMechanism.SCRAM_SHA_256, 7)))),
        new MetadataRecord.UserDeleted("ann"),
        new MetadataRecord.AclsAdded(List.of(TestAccess.mayRead("ann", "orders"))),
        new MetadataRecord.AclsDeleted(List.of(TestAccess.mayRead("*", "*"))),
        new MetadataRecord.TopicSplit(
            new TopicId(1, 2),
            new TopicSplits.Split(1, List.of(new TopicSplits.Boundary(0, 52, 3)), 9)),
        new MetadataRecord.SubjectsDisconnected(List.of(new Disconnect("shop", "ann", 5))),
        new MetadataRecord.KeyStored(
            KeyPurpose.TICKETS, new ClusterKey(OpaqueBytes.of(new byte[] {1, 2}), 7)),
        new MetadataRecord.QuotasChanged(
            List.of(
                new Quota(QuotaEntity.of("ann", QuotaEntity.DEFAULT), REQUEST_PERCENTAGE, 12.3),
                new Quota(QuotaEntity.ofAddress("::1"), CONNECTION_CREATION_RATE, 0))),
        new MetadataRecord.PartitionsAdded(TOPIC, List.of(leaderless)),
        new MetadataRecord.PartitionsChanged(
            TOPIC,
            List.of(
                MOVING,
                new PartitionImage(
                    8,
                    Optional.empty(),
                    1,
                    2,
                    List.of(NODE),
                    List.of(),
                    List.of(),
                    List.of(),
                    List.of(NODE),
                    false,
                    List.of()))),
        new MetadataRecord.ProducerIdsAllocated(NODE, 1L << 40, 1000),
        new MetadataRecord.SnapshotBegun(1, 2, 3, Optional.of(NODE)));
  }

  @ParameterizedTest
  @MethodSource("records")
  void shouldReadWhatItWrote(MetadataRecord record) throws UnreadableRecordException {
    assertThat(codec.decode(encode(record))).isEqualTo(record);
  }

  private byte[] encode(MetadataRecord record) {
    return codec.encode(record, MetadataState.SUPPORTED_VERSION);
  }

  @ParameterizedTest
  @MethodSource("records")
  void shouldWriteWhatEveryReleaseReads(MetadataRecord record) throws UnreadableRecordException {
    for (int version = 1; version <= MetadataState.SUPPORTED_VERSION; version++) {
      // when
      byte[] bytes = codec.encode(record, version);

      // then
      List<Schema> released =
          MetadataRecordCodec.released("v" + version, record.getClass().getSimpleName());
      long fingerprint = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN).getLong(2);
      assertThat(released)
          .allSatisfy(
              schema ->
                  assertThat(fingerprint)
                      .isEqualTo(SchemaNormalization.parsingFingerprint64(schema)));
      assertThat(codec.decode(bytes).getClass()).isEqualTo(record.getClass());
    }
  }

  @Test
  void shouldLeaveOutOfAFactOnlyWhatAFormerVersionDoesNotSay() throws UnreadableRecordException {
    // when
    MetadataRecord read =
        codec.decode(codec.encode(new MetadataRecord.PartitionsChanged(TOPIC, List.of(MOVING)), 3));

    // then
    assertThat(read)
        .isEqualTo(
            new MetadataRecord.PartitionsChanged(
                TOPIC, List.of(MOVING.withEligibleLeaderReplicas(List.of()))));
  }

  @Test
  void shouldHaveASampleOfEveryFact() {
    assertThat(records().map(record -> record.getClass().getName()).distinct())
        .containsExactlyInAnyOrderElementsOf(
            Arrays.stream(MetadataRecord.class.getPermittedSubclasses())
                .map(Class::getName)
                .toList());
  }

  @ParameterizedTest
  @MethodSource("records")
  void shouldRefuseWhatIsCutOrTooLong(MetadataRecord record) {
    // given
    byte[] whole = encode(record);

    // then
    for (int length = 0; length < whole.length; length++) {
      byte[] cut = Arrays.copyOf(whole, length);
      assertThatThrownBy(() -> codec.decode(cut)).isInstanceOf(UnreadableRecordException.class);
    }
    assertThatThrownBy(() -> codec.decode(Arrays.copyOf(whole, whole.length + 1)))
        .isInstanceOf(UnreadableRecordException.class);
  }

  @Test
  void shouldSayThatALaterReleaseWroteAnUnknownFact() {
    // given
    byte[] bytes = encode(new MetadataRecord.ControllerElected(NODE));
    bytes[5] ^= 1;

    // then
    assertThatThrownBy(() -> codec.decode(bytes))
        .hasMessageContaining("run the newer release that wrote it");
  }

  @Test
  void shouldRefuseValuesThatAreNone() {
    // given
    byte[] bytes =
        encode(
            new MetadataRecord.TopicCreated(
                TOPIC,
                new TopicName("topic"),
                List.of(new PartitionImage(0, Optional.empty(), 0, 0, List.of(NODE), List.of())),
                Map.of(),
                false));
    int name = indexOf(bytes, "topic");
    bytes[name] = '/';

    // then
    assertThatThrownBy(() -> codec.decode(bytes)).hasMessageContaining("topic name '/opic'");
  }

  private static int indexOf(byte[] bytes, String text) {
    return new String(bytes, java.nio.charset.StandardCharsets.ISO_8859_1).indexOf(text);
  }
}
