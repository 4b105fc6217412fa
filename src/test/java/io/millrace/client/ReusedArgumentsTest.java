package io.millrace.client;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.TopicName;
import io.millrace.model.TopicPartition;
import io.millrace.model.access.Acl;
import io.millrace.model.access.Operation;
import io.millrace.model.access.PatternType;
import io.millrace.model.access.Permission;
import io.millrace.model.access.Principal;
import io.millrace.model.access.ResourcePattern;
import io.millrace.model.access.ResourceType;
import io.millrace.model.quota.Quota;
import io.millrace.model.quota.QuotaEntity;
import io.millrace.model.quota.QuotaKey;
import io.millrace.protocol.stream.message.FetchOffsets;
import io.millrace.protocol.stream.message.GetMetadata;
import io.millrace.protocol.stream.message.MetadataReply;
import io.millrace.protocol.stream.message.OffsetsFetched;
import io.millrace.protocol.stream.message.PartitionDescription;
import io.millrace.protocol.stream.message.ProduceTransaction;
import io.millrace.protocol.stream.message.TopicDescription;
import io.millrace.protocol.stream.message.TransactionProduced;
import io.millrace.record.RecordHeader;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.apache.avro.specific.SpecificRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An application that changes its arguments as soon as a call has returned. */
class ReusedArgumentsTest {
  private final SimulatedLoop loop = new SimulatedLoop();
  private final ScriptedBroker broker = new ScriptedBroker(loop, ReusedArgumentsTest::answer);
  private final byte[] bytes = "given".getBytes(ISO_8859_1);
  private final ByteBuffer buffer = ByteBuffer.wrap(bytes);
  private final ProducerRecord record =
      new ProducerRecord("t", buffer, buffer).withHeaders(List.of(new RecordHeader("h", buffer)));

  private static List<? extends SpecificRecord> answer(SpecificRecord message) {
    if (message instanceof GetMetadata asked) {
      List<PartitionDescription> partitions =
          Stream.of(0, 1)
              .map(number -> new PartitionDescription(number, 0, 0, List.of(0), List.of(0)))
              .toList();
      Map<String, String> settings = Map.of("key.index.enable", "true");
      return List.of(
          new MetadataReply(
              asked.getRequestId(),
              "scripted",
              List.of(new TopicDescription("t", "id", 0, partitions, settings))));
    }
    if (message instanceof ProduceTransaction asked && asked.getTopics().isEmpty()) {
      return List.of(new TransactionProduced(asked.getRequestId(), List.of(), false, ""));
    }
    return message instanceof FetchOffsets asked
        ? List.of(new OffsetsFetched(asked.getRequestId(), "g", List.of()))
        : List.of();
  }

  private Producer producer(Wire.Opener opener) {
    return new Producer(
        ProducerSettings.of(Map.of()), Partitioners.BY_KEY, loop, opener, new Random(1));
  }

  private Consumer consumer() {
    return new Consumer(ConsumerSettings.of(Map.of()), loop, broker, new Random(1));
  }

  @Test
  void shouldStoreTheBytesOfARecordThatWaitsForItsTopic() {
    // given
    ModelBroker model = new ModelBroker(loop, new Random(1));
    model.createTopic("t", 1);
    producer(model).send(record);

    // when
    Arrays.fill(bytes, (byte) '#');
    loop.runFor(1_000);

    // then
    assertThat(
            ISO_8859_1.decode(model.log("t", 0).batches().get(0).duplicate().rewind()).toString())
        .matches("(?s).*given.*given.*given.*");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "indexed",
        "transaction",
        "sendIf",
        "sendOnce",
        "sendOnceIf",
        "producer's latest",
        "latest",
        "history",
        "rows"
      })
  void shouldSendTheBytesOfTheCall(String call) {
    // given
    Producer producer = producer(broker);
    producer.send(ProducerRecord.ofText("t", null, "to know the topic").withPartition(7));
    loop.runFor(100);
    List<ProducerRecord> records = new ArrayList<>(List.of(record));
    SendCondition absent = SendCondition.keyOffset(SendCondition.ABSENT);
    switch (call) {
      case "indexed" -> producer.send(record);
      case "transaction" -> producer.sendTransaction(Transaction.of(records));
      case "sendIf" -> producer.sendIf(absent, records);
      case "sendOnce" -> producer.sendOnce("id", records);
      case "sendOnceIf" -> producer.sendOnceIf("id", absent, records);
      case "producer's latest" -> producer.latest(LatestQuery.of("t", buffer));
      case "latest" -> consumer().latest(LatestQuery.of("t", buffer));
      case "history" -> consumer().history(HistoryQuery.of("t", buffer));
      default -> consumer().rows(RowQuery.of("t").prefix(buffer));
    }

    // when
    Arrays.fill(bytes, (byte) '#');
    records.clear();
    loop.runFor(100);

    // then
    assertThat(broker.received().toString()).contains("given").doesNotContain("#");
  }

  @ParameterizedTest
  @ValueSource(strings = {"create", "replicated", "alter", "groups", "offsets", "acls", "quotas"})
  void shouldSendTheCollectionsOfTheCall(String call) {
    // given
    Admin admin = new Admin(ClientSettings.of(Map.of()), loop, broker, new Random(1));
    TopicName name = new TopicName("t");
    Map<String, String> settings = new HashMap<>(Map.of("given", "1"));
    List<String> states = new ArrayList<>(List.of("given"));
    List<TopicPartition> partitions = new ArrayList<>(List.of(TopicPartition.of("given", 0)));
    ResourcePattern topic = new ResourcePattern(ResourceType.TOPIC, PatternType.LITERAL, "given");
    Acl acl = new Acl(topic, Principal.ANONYMOUS, Acl.ANY_HOST, Operation.READ, Permission.ALLOW);
    List<Acl> acls = new ArrayList<>(List.of(acl));
    Quota quota = new Quota(QuotaEntity.ofUser("given"), QuotaKey.PRODUCER_BYTE_RATE, 1_000);
    List<Quota> quotas = new ArrayList<>(List.of(quota));
    switch (call) {
      case "create" -> admin.createTopic(name, 1, settings, false);
      case "replicated" -> admin.createTopic(name, 1, 1, settings, false);
      case "alter" -> admin.alterTopic(name, settings);
      case "groups" -> admin.listGroups(states, List.of());
      case "offsets" -> admin.groupOffsets("g", partitions);
      case "acls" -> admin.addAcls(acls);
      default -> admin.changeQuotas(quotas);
    }

    // when
    settings.clear();
    List.of(states, partitions, acls, quotas).forEach(List::clear);
    loop.runFor(100);

    // then
    assertThat(broker.received().toString()).contains("given");
  }
}
